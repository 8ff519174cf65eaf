#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# sandbox.sh LOGS COMMAND...: makes four test hosts in network namespaces, and runs the command on a fifth, that of the clients.
# sandbox.sh --check: only tells whether that is possible here.
#
#   h1, h2, h3  for nodes       10.77.0.N: the network of the servers, through wire.c
#   h4          for RocketMQ    10.77.1.N: the network of the clients, a bridge without delay. The clients have 10.77.1.9
#
# The sandbox has no route to any other host, and its own /run, which holds all data in memory. Its processes end with the command.
# Exit code: that of the command; 69 if a program is missing; 77 if the system does not allow the sandbox.

set -eu
HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P)
PATH=$PATH:/usr/sbin:/sbin
FOLDER=/run/hosts

refuse() { printf 'the test hosts need %s\n' "$2" >&2; exit "$1"; }
require() { command -v "$1" >/dev/null || refuse 69 "the program $1 (Debian package: $2)"; }

if [ "$1" != --inside ]; then
    [ "$(uname -s)" = Linux ] || refuse 77 Linux
    require unshare util-linux
    NAMESPACES='--net --mount --pid --fork --mount-proc --kill-child'
    [ "$(id -u)" -eq 0 ] || NAMESPACES="--map-root-user $NAMESPACES"
    # shellcheck disable=SC2086
    WHY=$(unshare $NAMESPACES mount -t tmpfs hosts /run 2>&1) || refuse 77 "namespaces, as root or in a user namespace: $WHY"
    WHY=$( (: <>/dev/net/tun) 2>&1) || refuse 77 "the device /dev/net/tun: $WHY"
    require gcc 'gcc and libc6-dev'
    require ip iproute2
    require nft nftables
    # shellcheck disable=SC2086
    WHY=$(unshare $NAMESPACES sh -c 'ip link add test0 type bridge && ip link add test1 type veth peer name test2 && nft add table ip t' 2>&1) ||
        refuse 77 "a kernel with bridges, veth and nftables: $WHY"
    [ "$1" != --check ] || exit 0
    # shellcheck disable=SC2086
    exec unshare $NAMESPACES "$0" --inside "$@"
fi
[ $$ -eq 1 ] || refuse 77 "their own namespaces, which this script makes without --inside"
LOGS=$2
shift 2

mount -t tmpfs hosts /run
mkdir $FOLDER
{
    echo "127.0.0.1 localhost $(uname -n)"
    for n in 1 2 3 4; do echo "10.77.0.$n h$n.test"; done
} >$FOLDER/names
mount --bind $FOLDER/names /etc/hosts
[ ! -e /etc/resolv.conf ] || mount --bind /dev/null /etc/resolv.conf

export HOSTS_CONTROL=$FOLDER/control
head -c 4096 /dev/zero >$HOSTS_CONTROL
gcc -O2 -o $FOLDER/wire "$HERE/wire.c"
gcc -O2 -shared -fPIC -o $FOLDER/slowdisk.so "$HERE/slowdisk.c" -ldl
$FOLDER/wire >"$LOGS/wire.log" 2>&1 &
until ip link show back4 >/dev/null 2>&1; do
    kill -0 $! 2>/dev/null || refuse 77 "devices for their network: $(cat "$LOGS/wire.log")"
    sleep 0.1
done

ip -batch - <<END
link set lo up
link add front type bridge
addr add 10.77.1.9/24 dev front
link set front up
END
for n in 1 2 3 4; do
    ip netns add h$n
    ip link set back$n netns h$n
    ip link add to$n type veth peer name front netns h$n
    ip link set to$n master front up
    ip -n h$n -batch - <<END
link set lo up
addr add 10.77.0.$n/24 dev back$n
link set back$n mtu 9000 txqueuelen 5000 up
addr add 10.77.1.$n/24 dev front
link set front up
END
done
# The name server gives the SDK the address that the broker has in the network of the servers.
ip route add 10.77.0.4 via 10.77.1.4

# Not with exec: the first process of a namespace must collect the orphans.
"$@" || exit
