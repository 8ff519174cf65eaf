# SPDX-License-Identifier: Apache-2.0
"""Stands in for scheduler, kubelet and DNS. It runs the pods that the API server has admitted, and reports their state."""

import base64
import datetime
import os
import re
import threading
import time
import traceback
import urllib.request
from pathlib import Path

from containers import INSTALL, USER, Container, folder

# Set even with enableServiceLinks=false, to show that they do no harm.
SERVICE_LINKS = {"MQTT_PORT": "tcp://10.96.0.9:1883", "MQTT_SERVICE_HOST": "10.96.0.9", "MQTT_PORT_1883_TCP_PORT": "1883",
                 "MQTT_EXPORTER_PORT": "tcp://10.96.0.8:9090", "MQTT_META_PORT": "tcp://10.96.0.7:8081"}


class Kubelet(threading.Thread):
    """Without images, pods have no processes, and are ready at once."""

    def __init__(self, api, work, images):
        super().__init__(daemon=True)
        self.api, self.work, self.images = api, work, images
        self.pods = {}
        self.faults = []
        self.events = []  # (pod, "started", "ready" or "stopping"), in their order
        self.hosts = Path("/etc/hosts").read_text()
        self.start()

    def run(self):
        while True:
            listed = self.api.ask("/api/v1/pods")["items"]
            new = []
            for state in listed:
                uid = state["metadata"]["uid"]
                if uid not in self.pods:
                    count = len(self.pods)
                    self.pods[uid] = Pod(self, state, f"127.29.{count // 250}.{count % 250 + 1}")
                    new.append(self.pods[uid])
                if "deletionTimestamp" in state["metadata"]:
                    self.pods[uid].deleted.set()
            if self.images:
                self._write_names([self.pods[state["metadata"]["uid"]] for state in listed])
            for pod in new:
                pod.start()
            time.sleep(0.5)

    def _write_names(self, pods):
        lines = [f"{pod.address} {pod.name}" for pod in pods]
        for service in self.api.ask("/api/v1/services")["items"]:
            spec, name = service["spec"], service["metadata"]["name"]
            for pod in pods:
                if (spec["clusterIP"] == "None" and pod.namespace == service["metadata"]["namespace"]
                        and spec["selector"].items() <= pod.labels.items() and (pod.is_ready or spec.get("publishNotReadyAddresses"))):
                    lines.append(f"{pod.address} {name}")
                    if pod.spec["subdomain"] == name:
                        lines.append(f"{pod.address} {pod.name}.{name}")
        with open("/etc/hosts", "r+") as hosts:  # in place, because the containers have mounted this file
            hosts.write((self.hosts + "\n".join(lines) + "\n").ljust(4096, "\n"))

    def pod(self, name):
        return [pod for pod in list(self.pods.values()) if pod.name == name][-1]


class Pod(threading.Thread):
    """One pod, from its binding to its removal. A container that ends by itself is a fault, and is not restarted."""

    def __init__(self, kubelet, state, address):
        super().__init__(daemon=True)
        self.kubelet, self.api, self.address, self.spec = kubelet, kubelet.api, address, state["spec"]
        self.name, self.namespace, self.labels = (state["metadata"][key] for key in ("name", "namespace", "labels"))
        self.base = f"/api/v1/namespaces/{self.namespace}"
        self.folder = kubelet.work / "pods" / f"{self.name}-{address}"
        self.deleted = threading.Event()
        self.is_ready = False
        self.container = None

    def run(self):
        try:
            self.api.ask(f"{self.base}/pods/{self.name}/binding", "POST", {"metadata": {"name": self.name}, "target": {"name": "host"}})
            if not self.kubelet.images:
                self.report(True)
                self.deleted.wait()
                self.kubelet.events.append((self.name, "stopping"))
            elif all(self._initialize(spec) for spec in self.spec.get("initContainers", [])):
                self._serve(self.spec["containers"][0])
            self.api.ask(f"{self.base}/pods/{self.name}", "DELETE", {"gracePeriodSeconds": 0})
        except Exception:
            self.kubelet.faults.append(f"{self.name}, see {self.folder}: {traceback.format_exc()}")

    def _initialize(self, spec):
        container = self._start(spec)
        while container.process.poll() is None:
            if self.deleted.wait(0.2):
                container.stop(self.spec["terminationGracePeriodSeconds"])
                return False
        assert container.process.returncode == 0, f"{spec['name']} failed"
        return True

    def _serve(self, spec):
        self.container = self._start(spec)
        self.kubelet.events.append((self.name, "started"))
        self.report(False)
        began, kind, failures, due = time.monotonic(), "startupProbe", 0, 0
        readiness = spec["readinessProbe"]
        while not self.deleted.wait(readiness["periodSeconds"]):
            assert self.container.process.poll() is None, "the container has ended"
            if time.monotonic() >= due:
                due = time.monotonic() + spec[kind]["periodSeconds"]
                kind, failures = ("livenessProbe", 0) if self._probe(spec, spec[kind]) else (kind, failures + 1)
                assert failures < spec[kind]["failureThreshold"], kind + " failed"
            if kind == "livenessProbe" and time.monotonic() - began >= readiness.get("initialDelaySeconds", 0):
                if self._probe(spec, readiness) != self.is_ready:
                    self.report(not self.is_ready)
        self.kubelet.events.append((self.name, "stopping"))
        end = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        if "lifecycle" in spec:
            self.container.execute(*spec["lifecycle"]["preStop"]["exec"]["command"])
        assert self.container.stop(end - time.monotonic()) == 0, "the container did not stop cleanly"

    def _probe(self, spec, probe):
        get = probe["httpGet"]
        port = next(port["containerPort"] for port in spec["ports"] if port["name"] == get["port"])
        try:
            urllib.request.urlopen(f"http://{self.address}:{port}{get['path']}", timeout=probe["timeoutSeconds"]).close()
            return True
        except OSError:
            return False

    def report(self, is_ready):
        self.is_ready = is_ready
        if is_ready:
            self.kubelet.events.append((self.name, "ready"))
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        self.api.ask(f"{self.base}/pods/{self.name}/status", "PATCH", {"status": {
            "phase": "Running", "conditions": [{"type": "Ready", "status": str(is_ready), "lastTransitionTime": now}]}})

    def _start(self, spec):
        environment = self._environment(spec)
        command = [expand(word, environment) for word in spec.get("command", [INSTALL + "/bin/mqtt.sh"]) + spec.get("args", [])]
        mounts = [(self._volume(mount["name"]), mount["mountPath"], mount.get("readOnly", False)) for mount in spec.get("volumeMounts", [])]
        if not spec.get("securityContext", {}).get("readOnlyRootFilesystem"):
            mounts += [(folder(self.folder / name), path, False) for name, path in (("run", "/home/mqtt/run"), ("tmp", "/tmp"))]
        return Container(self.kubelet.images[spec["image"].split(":")[-1]], self.name, command, environment, mounts,
                         self.spec["securityContext"]["runAsUser"], folder(self.folder) / (spec["name"] + ".log"))

    def _environment(self, spec):
        # All pods share one network, so each listens on its own address.
        variables = {**SERVICE_LINKS, "MQTT_BIND_ADDRESS": self.address, "MQTT_PEER_BIND_ADDRESS": self.address}
        for variable in spec.get("env", []):
            source = variable.get("valueFrom", {})
            if "fieldRef" in source:
                value = {"metadata.name": self.name, "status.podIP": self.address}[source["fieldRef"]["fieldPath"]]
            elif "secretKeyRef" in source:
                reference = source["secretKeyRef"]
                value = self.secret(reference["name"]).get(reference["key"])
                assert value is not None or reference.get("optional"), f"the secret lacks {reference['key']}"
            else:
                value = expand(variable.get("value", ""), variables)
            if value is not None:
                variables[variable["name"]] = self.address if value == "0.0.0.0" else value
        return variables

    def secret(self, name):
        data = self.api.ask(f"{self.base}/secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def _volume(self, name):
        volume = next(volume for volume in self.spec["volumes"] if volume["name"] == name)
        if "persistentVolumeClaim" in volume:
            claim = self.api.ask(f"{self.base}/persistentvolumeclaims/{volume['persistentVolumeClaim']['claimName']}")
            return folder(self.kubelet.work / "volumes" / claim["metadata"]["uid"])
        path = folder(self.folder / name)
        if "secret" in volume:
            for key, text in self.secret(volume["secret"]["secretName"]).items():
                (path / key).write_text(text)
                os.chown(path / key, 0, USER)
                (path / key).chmod(volume["secret"]["defaultMode"])
        return path


def expand(text, variables):
    return re.sub(r"\$\$|\$\((\w+)\)", lambda found: variables.get(found[1], found[0]) if found[1] else "$", text)
