#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Runs an example program.

if [ $# -eq 0 ]; then
    echo "usage: example.sh MqttPublisher | MqttSubscriber | MqttRequest | MqttReplay | RocketMqProducer | RocketMqConsumer | AmqpProducer | AmqpConsumer | ForwardReceiver [--help | ARGUMENT...], or example.sh --version" >&2
    exit 64
fi
INSTALL=$(CDPATH='' cd -P "$(dirname "$0")/.." && pwd -P) || exit 1
SCRIPT=example.sh
# shellcheck source=SCRIPTDIR/common.sh
. "$INSTALL/bin/common.sh"
program=$1
shift
# RabbitMQ's client would warn that the examples have no logging library.
run_java "$INSTALL/lib-example/*" -Dslf4j.internal.verbosity=ERROR "org.apache.rocketmq.mqtt.example.$program" "$@"
