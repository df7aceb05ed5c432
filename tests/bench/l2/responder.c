/* The least that an ARP responder in user space can do: `responder INTERFACE ADDRESS` answers for one address. */
#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>

/* Offsets in the frame (RFC 826). */
enum { SOURCE = 6, OPERATION = 20, SENDER_MAC = 22, SENDER = 28, TARGET_MAC = 32, TARGET = 38, LENGTH = 42 };

int main(int argc, char **argv) {
  struct in_addr address;
  if (argc != 3 || !if_nametoindex(argv[1]) || !inet_aton(argv[2], &address)) {
    fputs("usage: responder INTERFACE ADDRESS\n", stderr);
    return 2;
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  struct sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_H | BPF_ABS, OPERATION),
      BPF_JUMP(BPF_JMP | BPF_JEQ, 1, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, TARGET),
      BPF_JUMP(BPF_JMP | BPF_JEQ, ntohl(address.s_addr), 0, 1),
      BPF_STMT(BPF_RET, LENGTH),
      BPF_STMT(BPF_RET, 0),
  };
  struct sock_fprog filter = {sizeof steps / sizeof *steps, steps};
  struct sockaddr_ll link = {AF_PACKET, htons(ETH_P_ARP), if_nametoindex(argv[1])};
  socklen_t size = sizeof link;
  int fd = socket(AF_PACKET, SOCK_RAW, 0);
  if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) ||
      bind(fd, (struct sockaddr *)&link, size) || getsockname(fd, (struct sockaddr *)&link, &size)) {
    perror("Cannot open the packet socket");
    return 1;
  }
  unsigned char frame[LENGTH];
  while (recv(fd, frame, LENGTH, 0) == LENGTH) {
    memcpy(frame, frame + SENDER_MAC, ETH_ALEN);
    memcpy(frame + TARGET_MAC, frame + SENDER_MAC, ETH_ALEN + sizeof address);
    memcpy(frame + SOURCE, link.sll_addr, ETH_ALEN);
    memcpy(frame + SENDER_MAC, link.sll_addr, ETH_ALEN);
    memcpy(frame + SENDER, &address, sizeof address);
    frame[OPERATION + 1] = 2;
    send(fd, frame, LENGTH, 0);
  }
  perror("Cannot receive");
  return 1;
}
