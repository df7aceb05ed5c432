/** Two nodes for a {@link Lab}: node1 runs the arm64 image on Debian's arm64 kernel in QEMU, and node2 is a network namespace. */
import { join } from "node:path";
import { unpackWithDependencies } from "#tools/image/debian_package.ts";
import { debianRelease } from "#tools/image/debian_programs.ts";
import { downloaded } from "#tools/image/foreign.ts";
import type { Cluster } from "../../cluster/harness/cluster.ts";
import { addressesOf, macOf } from "../../cluster/harness/plan.ts";
import { plugIn } from "../../cluster/harness/wiring.ts";
import { unpackedCommand } from "../../integration/harness/debian_nft.ts";
import { unpackedImage } from "../../integration/harness/unpacked_image.ts";
import { must } from "../../support/run.ts";

const nodeScript = join(import.meta.dir, "arm64_node.sh");

/** Builds the image, and boots it as the guest's root directory. The lab must have written its kubeconfig files. */
export async function startArm64Node(cluster: Cluster): Promise<void> {
  const { state } = cluster;
  const emulator = await debianPackages("amd64", "qemu-system-arm");
  const guest = await debianPackages("arm64", "linux-image-cloud-arm64", "busybox-static", "util-linux");
  const { root, variables } = await unpackedImage(state, "--platform=linux/arm64");
  const script = `
    cd ${root}
    mkdir guest
    cp ${join(import.meta.dir, "arm64_init.sh")} init
    cp ${nodeScript} ${state}/{speaker.kubeconfig,excludel2.yaml} guest
    cp --parents ${state}/ca.crt .
    cp ${guest}/{busybox-static_*/bin/busybox,util-linux_*/usr/bin/setpriv} guest
    cp ${guest}/libcap-ng0_*/lib/*/libcap-ng.so.0 lib/aarch64-linux-gnu
    ln -s busybox guest/modprobe
    tar c -C ${guest}/linux-image-[0-9]* --exclude=fs --exclude=infiniband --exclude=ethernet lib/modules | tar x
    busybox depmod -b . $(ls lib/modules)
    find . | busybox cpio -o -H newc >${state}/initrd
    cp ${guest}/linux-image-[0-9]*/boot/vmlinuz-* ${state}/kernel`;
  await must(["bash", "-ec", script], { timeoutMs: 180_000 });
  await cluster.onSwitch("ip tuntap add node1 mode tap; ip link set node1 master lan up");
  await cluster.startDaemon("node1-qemu", "switch", [
    ...unpackedCommand(emulator, "bin/qemu-system-aarch64"),
    // The oldest CPU of its kind: a Raspberry Pi 3 or 4 has nothing beyond ARMv8.0.
    ...["-machine", "virt", "-cpu", "cortex-a53", "-smp", "1", "-m", "1536"],
    ...["-nodefaults", "-display", "none", "-serial", "stdio", "-no-reboot"],
    ...["-kernel", join(state, "kernel"), "-initrd", join(state, "initrd")],
    // With page table isolation, each system call empties QEMU's TLB, and the speaker cannot keep up.
    ...["-append", `console=ttyAMA0 quiet panic=-1 kpti=0 ${variables.join(" ")}`],
    ...["-netdev", "tap,id=lan,ifname=node1,script=no,downscript=no"],
    ...["-device", `virtio-net-device,netdev=lan,mac=${macOf("node1")}`],
  ]);
}

export async function startNativeNode(cluster: Cluster): Promise<void> {
  const { state, shape, families } = cluster;
  await cluster.onSwitch(plugIn(shape, "node2", families));
  await cluster.startDaemon("node2-programs", "switch", [
    ...["nsenter", "--net=/run/netns/node2", "busybox", "sh", nodeScript],
    ...["2", state, join(state, "metallb")],
  ]);
}

/** Runs a script in the guest's shell, and returns its output. Throws if it fails. */
export async function onArm64Node(cluster: Cluster, script: string): Promise<string> {
  const shell = `TCP:${addressesOf("node1").ipv4}:2222,connect-timeout=3`;
  const output = await must(cluster.command("control", "socat", "-t", "180", "-", shell), {
    input: `exec 2>&1; (set -e; ${script}\n) </dev/null; echo "status $?"; exit\n`,
    timeoutMs: 180_000,
  });
  if (!output.endsWith("status 0\n")) throw new Error(`In the guest, "${script}" failed:\n${output}`);
  return output.slice(0, -"status 0\n".length);
}

/** Unpacks Debian packages into `.tools`. They are not installed, so that the shorter runs need not download them. */
function debianPackages(architecture: string, ...names: string[]): Promise<string> {
  const { suite } = debianRelease;
  return downloaded(`debian-${suite}-${names[0]}-${architecture}`, (into) => {
    const trouble = unpackWithDependencies(names, { suite, architecture, withSecurityUpdates: true }, into);
    if (trouble)
      throw new Error(`${names.join(", ")} for ${architecture} could not be downloaded: ${trouble}`);
  });
}
