#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs a command in a network of its own, with a link that loses and delays IP packets. For Linux; needs unshare and ip.

A server that listens on 10.77.0.1 is reached over that link at 10.77.0.2. 127.0.0.1 loses nothing.
"""
import argparse
import collections
import fcntl
import os
import random
import select
import struct
import subprocess
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


def open_link():
    link = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(link, TUNSETIFF, struct.pack("16sH22x", b"lossy", IFF_TUN | IFF_NO_PI))
    for step in ("link set lo up", "address add 10.77.0.1/24 dev lossy", "link set lossy txqueuelen 10000 up"):
        subprocess.run(["ip", *step.split()], check=True)
    return link


def reflect(link, loss, delay, command):
    """Returns each IPv4 packet with its two addresses swapped, which leaves the checksums valid."""
    waiting = collections.deque()
    seen = lost = 0
    while command.poll() is None:
        while waiting and waiting[0][0] <= time.monotonic():
            os.write(link, waiting.popleft()[1])
        if select.select([link], [], [], max(0, waiting[0][0] - time.monotonic()) if waiting else 0.2)[0]:
            packet = os.read(link, 2048)
            seen += 1
            if random.random() < loss:
                lost += 1
            elif packet[0] >> 4 == 4:
                waiting.append((time.monotonic() + delay, packet[:12] + packet[16:20] + packet[12:16] + packet[20:]))
    print(f"the link lost {lost} of {seen} packets", file=sys.stderr)
    return command.returncode


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--loss", type=float, default=5, help="percent of the packets in each direction (5)")
    parser.add_argument("--delay", type=float, default=25, help="milliseconds in each direction (25)")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("command", nargs="+", help="after --")
    options = parser.parse_args()
    if not options.inside:
        user = [] if os.geteuid() == 0 else ["--map-root-user"]
        os.execvp("unshare", ["unshare", "--net", *user, sys.executable, __file__, "--inside", *sys.argv[1:]])
    link = open_link()
    return reflect(link, options.loss / 100, options.delay / 1000, subprocess.Popen(options.command))


if __name__ == "__main__":
    sys.exit(main())
