#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Installs and upgrades the chart against a real API server, in namespaces that enforce Pod Security "restricted".

Needs Linux, openssl, git, and in PATH etcd, kube-apiserver, kube-controller-manager, kubectl and helm. It runs in its own
network, mount and PID namespaces, so it reaches no other cluster and leaves no process.

With --installation and --rocketmq, the pods run their commands, probes and hooks. That needs root and mosquitto-clients.
"""

import argparse
import base64
import hmac
import json
import os
import re
import secrets
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.dont_write_bytecode = True
from containers import INSTALL, Image
from kubelet import Kubelet
from servers import NAME_SERVER, ControlPlane, run, start_rocketmq, until

DISTRIBUTION = Path(__file__).resolve().parents[3]
CHART = DISTRIBUTION / "helm/rocketmq-mqtt"
FORMER = "7b9975c0f"  # the release 2.2.0
ISOLATED = "CHECK_IS_ISOLATED"
BEGAN = time.monotonic()


def passed(text):
    print(f"{time.monotonic() - BEGAN:4.0f} s  ok: {text}", flush=True)


class Site:
    """A namespace with the release "mqtt"."""

    def __init__(self, name, kubelet):
        self.name, self.kubelet = name, kubelet
        run("kubectl", "create", "namespace", name)
        run("kubectl", "label", "namespace", name, "pod-security.kubernetes.io/enforce=restricted")

    def kubectl(self, *arguments, **options):
        return run("kubectl", "-n", self.name, *arguments, **options)

    def helm(self, *arguments, **options):
        return run("helm", "-n", self.name, "upgrade", "--install", "mqtt", CHART, "--set", "nameServers=" + NAME_SERVER,
                   *arguments, **options)

    def get(self, what):
        return json.loads(self.kubectl("get", what, "-o", "json"))

    def volumes(self):
        return sorted(claim["metadata"]["uid"] for claim in self.get("pvc")["items"])

    def create_secret(self):
        keys = [f"--from-literal={key}={secrets.token_hex(32)}" for key in ("clusterSecret", "frontSecret", "adminToken", "secretKey")]
        self.kubectl("create", "secret", "generic", "rocketmq-mqtt", "--from-literal=username=devices", *keys)
        return self.get("secret/rocketmq-mqtt")["data"]

    def settle(self, **sizes):
        """Waits until the stateful sets have these sizes, and all their pods are ready and, except for fronts, current."""
        def is_settled(role):
            assert not self.kubelet.faults, "\n".join(self.kubelet.faults)
            found = self.kubelet.api.ask(f"/apis/apps/v1/namespaces/{self.name}/statefulsets/mqtt-{role}")
            status = found["status"]
            counts = ["replicas", "readyReplicas"] + ["updatedReplicas"] * (role != "front")
            return (status.get("observedGeneration") == found["metadata"]["generation"]
                    and all(status.get(count) == sizes[role] for count in counts))
        until(f"the pods {sizes} are ready", lambda: all([is_settled(role) for role in sizes]))

    def replace(self, *pods):
        """Deletes pods at once, and waits for their successors."""
        former = {name: self.kubelet.pod(name) for name in pods}
        self.kubectl("delete", "pod", "--wait=false", *pods)

        def are_back():
            assert not self.kubelet.faults, "\n".join(self.kubelet.faults)
            return all(self.kubelet.pod(name) is not former[name] and self.kubelet.pod(name).is_ready for name in pods)
        until(f"{pods} are ready again", are_back)

    def remove_pods(self):
        self.kubectl("delete", "hpa,statefulset", "--all")
        until("all pods have ended", lambda: self.kubelet.faults or not self.get("pods")["items"])
        assert not self.kubelet.faults, "\n".join(self.kubelet.faults)

    def device(self, program, pod, client, secret, *arguments):
        pod = self.kubelet.pod(pod)
        keys = pod.secret(secret)
        password = base64.b64encode(hmac.digest(keys["secretKey"].encode(), client.encode(), "sha1")).decode()
        return [program, "-h", pod.address, "-i", client, "-u", keys["username"], "-P", password, "-q", "1", *map(str, arguments)]

    def cross(self, source, target, secret, *options):
        """A message goes from a device at one pod to a device at another."""
        command = self.device("mosquitto_sub", target, "reader", secret, "-t", "check/live", "-d", "-C", 1, "-W", 60, *options)
        reader = subprocess.Popen(["stdbuf", "-oL", *command], stdout=subprocess.PIPE, text=True)
        assert any(line.startswith("Subscribed") for line in reader.stdout), "no subscription"
        text = secrets.token_hex(8)
        run(*self.device("mosquitto_pub", source, "writer", secret, "-t", "check/live", "-m", text, *options))
        assert text in reader.communicate()[0].split()
        passed(f"a message goes from {source} to {target}")

    def retain(self, pod, secret):
        run(*self.device("mosquitto_pub", pod, "writer", secret, "-t", "check/kept", "-r", "-m", self.name))

    def require_retained(self, pod, secret):
        assert run(*self.device("mosquitto_sub", pod, "reader", secret, "-t", "check/kept", "-C", 1, "-W", 60)).strip() == self.name
        passed("the retained message is still there")


def require_one_at_a_time(events, prefix):
    away, replaced = set(), set()
    for pod, event in events:
        if pod.startswith(prefix) and event == "stopping":
            assert not away, f"{pod} stopped while {away} was not ready"
            away.add(pod)
            replaced.add(pod)
        elif event == "ready":
            away.discard(pod)
    assert len(replaced) == 3, replaced


def refuse_upgrade_without_member(site):
    pod = site.kubelet.pod("mqtt-node-0")
    pod.report(False)
    refusal = site.helm("--reuse-values", fails=True)
    assert "mqtt-node-0: not ready" in refusal, refusal
    site.helm("--reuse-values", "--set", re.search(r"members\.repairRevision=\d+", refusal)[0])
    assert "mqtt-node-0: not ready" in site.helm("--reuse-values", fails=True)
    pod.report(True)
    passed("an upgrade is refused while a member is down, and the override holds for one upgrade")


def remove_secret(site, values, **sizes):
    before = site.get("secret/mqtt-secrets")["data"]
    site.helm("--set", values, "--set", "secrets.jwtSecret=" + secrets.token_hex(32))
    site.settle(**sizes)
    assert "jwtSecret" in site.get("secret/mqtt-secrets")["data"]
    site.helm("--set", values)
    site.settle(**sizes)
    assert site.get("secret/mqtt-secrets")["data"] == before
    passed("a secret that is removed from the values ends, and the generated ones stay")


def nodes(kubelet):
    site, runs, secret = Site("nodes", kubelet), bool(kubelet.images), "mqtt-secrets"
    assert "violates PodSecurity" in until("the namespace refuses other pods", lambda: (
        text := site.kubectl("run", "other", "--image=other", fails=True)) and "serviceaccount" not in text and text)
    site.helm()
    site.settle(node=3)
    passed("three nodes are admitted and ready")
    generated, volumes = site.get("secret/" + secret)["data"], site.volumes()
    if runs:
        site.cross("mqtt-node-0", "mqtt-node-1", secret)
        site.retain("mqtt-node-0", secret)
        container = kubelet.pod("mqtt-node-0").container
        assert "Read-only file system" in container.execute("touch", "/home/mqtt/other", fails=True)
        container.execute("test", "-f", "run/from-image")
        assert "mqtt-node-2" in container.execute(INSTALL + "/bin/mqttctl", "gateways")

    key, certificate = kubelet.work / "tls.key", kubelet.work / "tls.crt"
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=mqtt", "-keyout", key, "-out", certificate)
    site.kubectl("create", "secret", "tls", "devices", "--key", key, "--cert", certificate)
    before, values = len(kubelet.events), "replicas=4,tls.secretName=devices"
    site.helm("--reuse-values", "--set", values)
    site.settle(node=3, gateway=1)
    require_one_at_a_time(kubelet.events[before:], "mqtt-node")
    assert (site.get("secret/" + secret)["data"], site.volumes()) == (generated, volumes)
    passed("an upgrade adds TLS and a gateway, replaces one node at a time, and keeps secrets and volumes")
    if runs:
        site.cross("mqtt-gateway-0", "mqtt-node-2", secret, "-p", 8883, "--cafile", certificate, "--insecure")
    else:
        refuse_upgrade_without_member(site)
        remove_secret(site, values, node=3, gateway=1)

    assert "would start with empty metadata" in site.helm("--set", "members.separate=true", fails=True)
    passed("a change of the layout is refused")
    site.replace("mqtt-node-0", "mqtt-node-1", "mqtt-node-2", "mqtt-gateway-0")
    passed("all pods restart at once")
    if runs:
        site.require_retained("mqtt-node-1", secret)
    else:
        until("the budget allows one eviction", lambda: site.get("pdb/mqtt-node")["status"]["disruptionsAllowed"] == 1)
        run("helm", "-n", site.name, "uninstall", "mqtt")
        site.helm("--wait")
        assert (site.get("secret/" + secret)["data"], site.volumes()) == (generated, volumes)
        passed("a new installation finds secrets and volumes again")
    site.remove_pods()


def install_former(site):
    """The plain manifests of the last release, with a real secret."""
    secret = site.create_secret()
    text = run("git", "-C", DISTRIBUTION, "show", f"{FORMER}:distribution/kubernetes/separate-members/mqtt.yaml")
    site.kubectl("apply", "-f", "-", stdin=text.replace("rocketmq-mqtt:2.2.0", "rocketmq-mqtt:former"))
    site.settle(meta=3, gateway=2, front=2)
    return secret, site.volumes()


def adoption(kubelet):
    site, runs = Site("adoption", kubelet), bool(kubelet.images)
    kept = install_former(site)
    passed("the former manifests run")
    if runs:
        site.retain("mqtt-front-0", "rocketmq-mqtt")
    before = len(kubelet.events)
    values = ["-f", DISTRIBUTION / "helm/separate-members.yaml", "--set", "config.compatibleWith=6"]
    site.helm(*values, "--take-ownership", *["--force-conflicts"] * (not run("helm", "version", "--short").startswith("v3")))
    site.settle(meta=3, gateway=2, front=2)
    events = kubelet.events[before:]
    require_one_at_a_time(events, "mqtt-meta")
    assert (site.get("secret/rocketmq-mqtt")["data"], site.volumes()) == kept
    assert not [pod for pod, _ in events if "front" in pod]
    passed("Helm takes them over with their secret and volumes, and leaves the fronts running")
    site.replace("mqtt-front-1")
    if runs:
        assert events.index(("mqtt-meta-0", "stopping")) < events.index(("mqtt-gateway-1", "started")), events
        passed("no new gateway started beside an old member")
        site.require_retained("mqtt-front-1", "rocketmq-mqtt")
        site.cross("mqtt-front-0", "mqtt-front-1", "rocketmq-mqtt")
    assert "gateways first" in site.helm(*values, "--set", "image.tag=2.2.0", fails=True)
    site.helm(*values, "--set", "image.tag=2.2.0,members.imageTag=3.0.0", "--dry-run=server")
    passed("the way back must begin with the gateways")
    site.remove_pods()


def manifests(kubelet):
    site = Site("three-nodes", kubelet)
    site.create_secret()
    site.kubectl("apply", "-f", DISTRIBUTION / "kubernetes/three-nodes")
    site.settle(node=3)
    site.remove_pods()
    site = Site("separate-members", kubelet)
    kept = install_former(site)
    site.kubectl("apply", "-f", DISTRIBUTION / "kubernetes/separate-members")
    site.settle(meta=3, gateway=2, front=2)
    assert (site.get("secret/rocketmq-mqtt")["data"], site.volumes()) == kept
    passed("the plain manifests are admitted, and replace the former ones with their secret and volumes")
    site.remove_pods()


def options(kubelet):
    site = Site("options", kubelet)
    values = ["-f", DISTRIBUTION / "src/test/kubernetes/all-options.yaml", "--set", "monitoring.enabled=false"]
    site.helm(*values, "--set", "autoscaler.enabled=false")
    site.settle(node=3, gateway=2, front=2)
    before = len(kubelet.events)
    site.helm(*values)
    site.kubectl("scale", "statefulset/mqtt-gateway", "--replicas=3")
    site.helm(*values)
    site.settle(node=3, gateway=3, front=2)
    assert "stopping" not in [event for _, event in kubelet.events[before:]]
    passed("all options are admitted, and an upgrade keeps the number of gateways that the autoscaler chose")
    site.remove_pods()


def main():
    checks = {check.__name__: check for check in (nodes, adoption, manifests, options)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checks", nargs="*", help=f"some of {', '.join(checks)}; default: all that can run")
    parser.add_argument("--installation", type=Path, help="such as distribution/target/rocketmq-mqtt")
    parser.add_argument("--rocketmq", type=Path, help="the folder lib of a RocketMQ")
    parser.add_argument("--former", type=Path, help=f"an installation of {FORMER}, to run the pods of the check adoption")
    given = parser.parse_args()
    if bool(given.installation) != bool(given.rocketmq):
        parser.error("--installation and --rocketmq belong together")
    possible = ["nodes"] + ["adoption"] * bool(given.former) if given.installation else list(checks)
    if not set(given.checks) <= set(possible):
        parser.error(f"with these options, the checks are: {', '.join(possible)}")
    if os.environ.get(ISOLATED) != "yes" or os.getpid() != 1:
        os.environ[ISOLATED] = "yes"
        os.execvp("unshare", ["unshare", *["--map-root-user"] * (os.getuid() != 0), "--net", "--pid", "--mount-proc", "--kill-child",
                              sys.executable, *sys.argv])

    work = Path(tempfile.mkdtemp(prefix="mqtt-kubernetes-"))
    print("logs in", work, flush=True)
    os.environ.update(no_proxy="*", NO_PROXY="*", HOME=str(work))
    run("ip", "link", "set", "lo", "up")
    (work / "hosts").write_text(f"127.0.0.1 localhost rocketmq-namesrv {socket.gethostname()}\n")
    run("mount", "--bind", work / "hosts", "/etc/hosts")
    images = {}
    if given.installation:
        is_ready = start_rocketmq(work / "rocketmq", given.rocketmq.resolve())
        version = run("helm", "show", "chart", CHART).split("appVersion: ")[1].split()[0]
        images[version] = Image(work / "image", given.installation)
        if given.former:
            images["former"] = Image(work / "former", given.former)
    kubelet = Kubelet(ControlPlane(work), work, images)
    if images:
        until("the broker runs", is_ready, 120)
    passed("the servers run")
    for name in given.checks or possible:
        checks[name](kubelet)
    print("Passed")


if __name__ == "__main__":
    main()
