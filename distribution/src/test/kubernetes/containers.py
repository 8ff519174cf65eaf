# SPDX-License-Identifier: Apache-2.0
"""Stands in for the image and the container runtime: a read-only root folder, with the programs of this host."""

import os
import shlex
import shutil
import signal
from pathlib import Path

from servers import run, start

USER = 10001
INSTALL = "/opt/rocketmq-mqtt"
SYSTEM = [Path("/") / name for name in ("usr", "bin", "sbin", "lib", "lib64")]
JAVA_HOME = Path(shutil.which("java") or "/usr/bin/java").resolve().parent.parent
# Optimizing compilers, and writers of archives of classes, in ten processes would saturate a small host.
ENVIRONMENT = {"PATH": f"{JAVA_HOME}/bin:/usr/bin:/bin", "MQTT_HOME": "/home/mqtt",
               "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1 -Xshare:auto"}


def folder(path):
    """An empty volume, as the kubelet prepares it for fsGroup."""
    if not path.exists():
        path.mkdir(parents=True)
        os.chown(path, 0, USER)
        path.chmod(0o2775)
    return path


class Image:
    """The files that container/Dockerfile puts into an image."""

    def __init__(self, root, installation):
        self.root = root
        for name in ("bin", "conf", "lib"):
            shutil.copytree(installation / name, root / INSTALL[1:] / name)
        for name in ("proc", "tmp", "mnt", "home/mqtt/data", "home/mqtt/logs", "home/mqtt/run", "dev"):
            (root / name).mkdir(parents=True, exist_ok=True)
        for path in SYSTEM:
            if path.is_symlink():
                (root / path.name).symlink_to(os.readlink(path))
            elif path.exists():
                (root / path.name).mkdir(exist_ok=True)
        # Only what Java needs, so that volumes can have their mount points below /etc.
        shutil.copytree("/etc", root / "etc", symlinks=True, dirs_exist_ok=True, ignore=self._not_needed)
        (root / "etc/hosts").touch()
        (root / "etc/host.conf").write_text("multi on\n")
        (root / "etc/nsswitch.conf").write_text("hosts: files\n")
        (root / "home/mqtt/run/from-image").touch()  # in place of the archive of classes

    @staticmethod
    def _not_needed(parent, names):
        return [name for name in names if parent == "/etc" and not name.startswith(("java", "alternatives", "ld.so"))]


class Container:
    """One command as process 1 of its namespaces, without privileges. Mounts are (source, target, is read-only)."""

    def __init__(self, image, host, command, environment, mounts, user, log):
        root = image.root
        self.inside = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", "--no-new-privs", "--bounding-set=-all",
                       "env", "-i", "-C", "/home/mqtt",
                       *(f"{name}={value}" for name, value in {**ENVIRONMENT, "HOSTNAME": host, **environment}.items())]
        system = [(path, path, True) for path in [*SYSTEM, JAVA_HOME, Path("/etc/hosts")] if path.exists() and not path.is_symlink()]
        steps = [["hostname", host], ["mount", "--bind", "-o", "ro", root, root], ["mount", "--rbind", "/dev", root / "dev"],
                 ["mount", "-t", "proc", "proc", root / "proc"]]
        for source, target, is_read_only in system + mounts:
            point = Path(f"{root}{target}")
            if not point.exists():
                point.mkdir(parents=True, exist_ok=True)
            steps.append(["mount", "--bind", source, point])
            steps.append(["mount", "-o", "remount,bind," + ("ro" if is_read_only else "rw"), point])
        steps.append(["exec", "chroot", root, *self.inside, *command])
        script = " && ".join(shlex.join(map(str, step)) for step in steps)
        self.process = start(log, "unshare", "--mount", "--uts", "--pid", "--kill-child", "sh", "-c", script)

    def _first(self):
        pid = self.process.pid
        return Path(f"/proc/{pid}/task/{pid}/children").read_text().split()

    def execute(self, *command, fails=False):
        return run("nsenter", "-t", self._first()[0], "--mount", "--uts", "--pid", "--root", *self.inside, *command, fails=fails)

    def stop(self, seconds):
        """Sends SIGTERM, and returns the exit code. Fails if the grace period is too short."""
        if self.process.poll() is None:
            for pid in self._first():
                os.kill(int(pid), signal.SIGTERM)
        return self.process.wait(seconds)
