#!/bin/bash
# build_modules.sh ROOT VERSION SOURCE
#
# Adds nftables for IP and WireGuard to the kernel that is unpacked in ROOT, from Debian's source package in SOURCE.
set -euo pipefail
root=$1 version=$2 source=$3

mkdir "$source/linux"
cd "$source/linux"
tar -xJf "$source"/usr/src/linux-source-*.tar.xz --strip-components 1 --exclude '*/drivers/gpu/*.[ch]'
[ "$(make -s kernelversion)" = "$version" ] || { echo "Debian's source is not that of the kernel $version" >&2 && exit 1; }
zcat "$root/usr/share/doc/user-mode-linux/config.gz" >.config
scripts/config --enable DEBUG_INFO_NONE --disable DEBUG_INFO_DWARF_TOOLCHAIN_DEFAULT
for option in NF_TABLES_{IPV4,IPV6,INET,NETDEV}; do scripts/config --enable $option; done
for option in NFT_{NAT,LIMIT} NFT_{DUP,FIB}_IPV{4,6} NFT_FIB_INET WIREGUARD; do scripts/config --module $option; done
# The package's nf_nat.ko was built without the family inet.
sed -i 's/CONFIG_NF_TABLES_INET/CONFIG_ABSENT/' net/netfilter/nft_chain_nat.c
make -s ARCH=um olddefconfig modules_prepare

modules=(
  net/netfilter/{nf_tables,nft_{ct,limit,nat,chain_nat,masq,redir,compat,reject_inet,fib,fib_inet}}.ko
  net/ipv4/netfilter/nft_{dup,fib,reject}_ipv4.ko
  net/ipv6/netfilter/nft_{dup,fib,reject}_ipv6.ko
  drivers/net/wireguard/wireguard.ko
  lib/crypto/lib{chacha,chacha20poly1305,curve25519,curve25519-generic,poly1305}.ko
)
# The kernel itself is not built, so its symbols are unknown.
make -s -j"$(nproc)" ARCH=um KBUILD_MODPOST_WARN=1 "${modules[@]}"
for module in "${modules[@]}"; do install -D -m 644 "$module" "$root/lib/modules/$version/kernel/$module"; done
busybox depmod -b "$root" "$version"
