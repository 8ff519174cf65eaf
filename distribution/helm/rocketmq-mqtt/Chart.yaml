# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: rocketmq-mqtt
description: An MQTT gateway for Apache RocketMQ
type: application
version: 2.2.0
appVersion: 2.2.0
kubeVersion: ">=1.25.0-0"
keywords: [mqtt, rocketmq, iot]
