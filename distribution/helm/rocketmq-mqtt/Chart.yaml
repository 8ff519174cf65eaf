# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: rocketmq-mqtt
description: An MQTT gateway for Apache RocketMQ
type: application
version: 3.0.0-SNAPSHOT
appVersion: 3.0.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
keywords: [mqtt, rocketmq, iot]
