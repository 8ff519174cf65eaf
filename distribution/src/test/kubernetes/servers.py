# SPDX-License-Identifier: Apache-2.0
"""The control plane of Kubernetes and a RocketMQ, on loopback. They end with the PID namespace of check.py."""

import json
import os
import secrets
import ssl
import subprocess
import time
import urllib.error
import urllib.request

API = "https://127.0.0.1:29443"
ETCD = "http://127.0.0.1:29379"
NAME_SERVER = "127.0.0.1:9876"
CONTROLLERS = "statefulset,serviceaccount,disruption,garbagecollector,horizontalpodautoscaling"


def run(*command, stdin=None, fails=False):
    """The output of a command, which must succeed, or with `fails` must not."""
    done = subprocess.run([str(word) for word in command], input=stdin, text=True, capture_output=True)
    assert (done.returncode != 0) == fails, f"{command}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr if fails else done.stdout


def until(what, condition, seconds=300):
    end = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < end, f"not within {seconds} s: {what}"
        time.sleep(0.5)
    return result


def start(log, *command):
    with open(log, "ab") as out:
        return subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=out, stderr=out)


class ControlPlane:
    """etcd, kube-apiserver and kube-controller-manager. Sets KUBECONFIG for helm and kubectl."""

    def __init__(self, work):
        self.token = secrets.token_hex(16)
        self.authority = work / "certs/apiserver.crt"
        (work / "tokens").write_text(f"{self.token},admin,1,system:masters\n")
        run("openssl", "genrsa", "-out", work / "accounts.key", 2048)
        start(work / "etcd.log", "etcd", f"--data-dir={work}/etcd", "--unsafe-no-fsync", f"--listen-client-urls={ETCD}",
              f"--advertise-client-urls={ETCD}", "--listen-peer-urls=http://127.0.0.1:29380")
        start(work / "apiserver.log", "kube-apiserver", f"--etcd-servers={ETCD}", f"--cert-dir={work}/certs",
              "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--secure-port=29443",
              "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16",
              f"--token-auth-file={work}/tokens", "--authorization-mode=RBAC", f"--service-account-issuer={API}",
              f"--service-account-key-file={work}/accounts.key", f"--service-account-signing-key-file={work}/accounts.key")
        os.environ["KUBECONFIG"] = str(work / "kubeconfig")
        (work / "kubeconfig").touch(0o600)
        (work / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "check",
            "clusters": [{"name": "check", "cluster": {"server": API, "certificate-authority": str(self.authority)}}],
            "users": [{"name": "check", "user": {"token": self.token}}],
            "contexts": [{"name": "check", "context": {"cluster": "check", "user": "check"}}]}))
        until("the API server answers", self._answers, 120)
        start(work / "controllers.log", "kube-controller-manager", f"--kubeconfig={work}/kubeconfig", "--secure-port=0",
              "--leader-elect=false", f"--controllers={CONTROLLERS}")

    def _answers(self):
        try:
            self.tls = ssl.create_default_context(cafile=self.authority)
            return self.ask("/api/v1/namespaces/default")
        except OSError:
            return False

    def ask(self, path, method="GET", body=None):
        """The answer of the API server, or None if the object does not exist."""
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(API + path, body and json.dumps(body).encode(), method=method,
                                         headers={"Authorization": "Bearer " + self.token, "Content-Type": kind})
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=60) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as error:
            if error.code == 404:
                return None
            raise


def start_rocketmq(home, jars):
    """Starts a name server and a broker with light queues. Returns a function that tells whether they are ready."""
    (home / "conf").mkdir(parents=True)
    (home / "log.xml").write_text('<configuration><root level="OFF"/></configuration>')
    (home / "namesrv.conf").write_text("bindAddress=127.0.0.1\n")
    (home / "broker.conf").write_text(
        f"brokerName=broker-a\nnamesrvAddr={NAME_SERVER}\nbindAddress=127.0.0.1\nbrokerIP1=127.0.0.1\nbrokerIP2=127.0.0.1\n"
        "enableLmq=true\nenableMultiDispatch=true\nenablePropertyFilter=true\nmappedFileSizeCommitLog=67108864\n")
    java = ["java", "-XX:TieredStopAtLevel=1", "-Xmx512m", "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED", f"-Drocketmq.home.dir={home}", f"-Duser.home={home}",
            "-Dtls.server.mode=disabled", f"-Drmq.logback.configurationFile={home}/log.xml", "-cp", f"{jars}/*"]
    start(home / "namesrv.log", *java, "org.apache.rocketmq.namesrv.NamesrvStartup", "-c", home / "namesrv.conf")
    until("the name server runs", lambda: "boot success" in (home / "namesrv.log").read_text(), 120)
    start(home / "broker.log", *java, "org.apache.rocketmq.broker.BrokerStartup", "-c", home / "broker.conf")
    return lambda: "boot success" in (home / "broker.log").read_text()
