#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-plugins.sh CHECKOUT
#
# Compiles the plug-ins that the manual of a release shows against that release, into examples-of-VERSION.jar for
# FormerExamplesTest. If plugins/VERSION exists, its sources, which use internal types, become internals-of-VERSION.jar for
# PluginLinksTest. CHECKOUT is a work tree of the release, built with ./build.sh.

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
LIB=$OLD/distribution/target/rocketmq-mqtt/lib
VERSION=$(basename "$LIB"/mqtt-common-*.jar .jar | cut -d- -f3-)
WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-plugins.XXXXXX") || exit 1
trap 'rm -rf "$WORK"' EXIT

# record NAME SOURCE...
record() {
    name=$1
    shift
    javac -parameters -proc:none -cp "$LIB/*" -d "$WORK/$name" "$@" &&
        jar --create --no-manifest --date 2000-01-01T00:00:00Z \
            --file "$HERE/../resources/former/$name-of-$VERSION.jar" -C "$WORK/$name" . || exit 1
}

# The manual shows the extension without its package and imports.
{
    echo 'package org.example;'
    echo 'import java.util.concurrent.CompletableFuture;'
    echo 'import org.apache.rocketmq.mqtt.common.port.Authenticator;'
    echo 'import org.springframework.context.annotation.*;'
    sed -n '/^@Configuration/,/^}/p' "$OLD/docs/start/installation.md"
} >"$WORK/OurGateway.java"

record examples "$WORK/OurGateway.java" "$OLD/docs/example/SerialNumbers.java" "$OLD/docs/example/OwnTopics.java" \
    "$OLD"/mqtt-example/store/src/main/java/org/apache/rocketmq/mqtt/example/store/*.java
[ ! -d "$HERE/plugins/$VERSION" ] || record internals "$HERE/plugins/$VERSION"/*.java
