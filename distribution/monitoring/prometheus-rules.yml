# SPDX-License-Identifier: Apache-2.0
#
# Alerts for MQTT gateways, fronts and metadata members. docs/operation/operation.md, section "Alerts", says what to do for each of them.
# The names of their jobs in Prometheus must begin with "mqtt".
groups:
  - name: mqtt-clients
    rules:
      - alert: MqttProcessAway
        expr: up{job=~"mqtt.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A gateway, front or metadata member does not answer
          description: '{{ $labels.instance }} has not answered Prometheus for 2 minutes (up = {{ $value }}).'
          help: docs/operation/operation.md#alerts

      - alert: MqttConnectionsFell
        expr: >
          sum by (job) (mqtt_connections) < 0.7 * sum by (job) (mqtt_connections offset 10m)
          and sum by (job) (mqtt_connections offset 10m) > 100
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Many clients lost their connections
          description: '{{ $value }} clients are connected, less than 70 % of those 10 minutes ago.'
          help: docs/operation/operation.md#alerts

      - alert: MqttConnectionsUnanswered
        expr: sum by (job, instance) (increase(mqtt_connects_total{result="unavailable"}[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Clients cannot connect, because the metadata or the authentication does not answer
          description: '{{ $labels.instance }} refused {{ $value | humanize }} connections in 2 minutes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttFrontWithoutGateway
        expr: mqtt_front_gateways == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The clients of a front are connected, but no gateway serves them
          description: '{{ $labels.instance }} has had {{ $value }} ready gateways for a minute.'
          help: docs/operation/operation.md#alerts

      - alert: MqttFrontLost
        expr: max by (job, front) (mqtt_front_up) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A front has crashed or is cut off
          description: 'Front {{ $labels.front }} has {{ $value }} links to gateways, and announced no stop. If it is gone for good, run mqttctl fronts forget.'
          help: docs/operation/operation.md#alerts

      - alert: MqttNoFront
        expr: max by (job) (mqtt_fronts_missing) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Devices cannot connect, because no front runs
          description: 'No front is linked, and no gateway has a port for MQTT (mqtt_fronts_missing = {{ $value }}).'
          help: docs/operation/operation.md#alerts

      - alert: MqttLoginsRefused
        expr: >
          sum by (job) (increase(mqtt_connects_total{result=~"bad_credentials|not_authorized"}[10m])) > 20
          and sum by (job) (increase(mqtt_connects_total{result=~"bad_credentials|not_authorized"}[10m]))
          > 0.5 * sum by (job) (increase(mqtt_connects_total[10m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Most clients that connect have wrong credentials
          description: '{{ $value | humanize }} logins failed in 10 minutes, more than half of all.'
          help: docs/operation/operation.md#alerts

      - alert: MqttConnectionsLimited
        expr: >
          sum by (job, instance, reason) (increase(mqtt_discard_total{reason=~
          "too_many.*|connect_rate.*|client_flaps|address_fails|overloaded|password_queue_full|token_queue_full|http_auth_full"}[5m]))
          > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A limit keeps clients away
          description: '{{ $labels.instance }} refused {{ $value | humanize }} connections in 5 minutes: {{ $labels.reason }}.'
          help: docs/operation/operation.md#alerts

  - name: mqtt-messages
    rules:
      - alert: MqttMessagesNotStored
        expr: >
          sum by (job, instance, reason) (increase(mqtt_discard_total{reason=~
          "store_failed|refused_by_broker|retain_failed|will_failed|meta_queue_full|feed_not_handled|feed_retained_refused|client_event.*"}[10m]))
          > 0
        labels: {severity: warning}
        annotations:
          summary: Messages were not stored
          description: '{{ $labels.instance }} did not store {{ $value | humanize }} messages in 10 minutes: {{ $labels.reason }}.'
          help: docs/operation/operation.md#alerts

      - alert: MqttMessagesNotDelivered
        expr: >
          sum by (job, instance, reason) (increase(mqtt_discard_total{reason=~
          "dead_letter|expired_at_broker|feed_expired|undecodable|displaced_by_copy|light_queue_quota|dispatch_refused"}[10m]))
          > 0
        labels: {severity: warning}
        annotations:
          summary: Stored messages did not reach their subscribers
          description: '{{ $labels.instance }} did not deliver {{ $value | humanize }} messages in 10 minutes: {{ $labels.reason }}.'
          help: docs/operation/operation.md#alerts

      - alert: MqttSubscriptionsFailed
        expr: sum by (job, instance) (increase(mqtt_discard_total{reason="subscription_failed"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Clients did not get their subscriptions
          description: '{{ $labels.instance }} could not set up {{ $value | humanize }} subscriptions in 10 minutes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttOverload
        expr: mqtt_overload > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A gateway is overloaded
          description: '{{ $labels.instance }} slows publishers down (1) or refuses clients (2): {{ $labels.signal }} = {{ $value }}.'
          help: docs/operation/operation.md#alerts

      - alert: MqttSubscribersBehind
        expr: mqtt_cursors_behind > 0.1 * mqtt_subscriptions
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Clients read more slowly than messages arrive
          description: '{{ $value }} subscriptions on {{ $labels.instance }} have been behind for 15 minutes, more than 10 %.'
          help: docs/operation/operation.md#alerts

      - alert: MqttGatewaySteppedBack
        expr: avg_over_time(mqtt_stepped_back[5m]) > 0.2
        labels: {severity: warning}
        annotations:
          summary: A gateway has given up its work, because it does not reach a broker that others reach
          description: '{{ $labels.instance }} has stepped back for {{ $value | humanizePercentage }} of five minutes; bin/mqttctl status names the broker. Check its firewall and routes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttGatewayCutOff
        expr: mqtt_cut_off > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A gateway is cut off from the metadata, and has closed its clients
          description: '{{ $labels.instance }} has no lease ({{ $value }}); its /status says what it still reaches. Check its firewall and routes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttGatewaysNotLinked
        expr: sum by (job, instance) (increase(mqtt_peer_events_total{way="topic"}[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Messages arrive late, because gateways cannot reach each other
          description: '{{ $labels.instance }} sent {{ $value | humanize }} notices through RocketMQ in 2 minutes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttWebhookBehind
        expr: mqtt_webhook_lag_ms / 1000 > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The webhook does not accept events
          description: 'The oldest event on {{ $labels.instance }} has waited for {{ $value | humanizeDuration }}.'
          help: docs/operation/operation.md#alerts

  - name: mqtt-rocketmq
    rules:
      - alert: MqttNoBrokerStores
        expr: mqtt_brokers_storing == 0 unless on (job, instance) mqtt_stepped_back > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Clients cannot publish, because no broker stores messages
          description: '{{ $labels.instance }} has {{ $value }} brokers that store, and is not ready. bin/mqttctl status names the cause.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerAway
        expr: mqtt_broker_problems{cause=~"away|no_master"} > 0 unless on (job, instance) mqtt_stepped_back > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers do not answer, or have no master
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Start them, or check the network.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerHasOutdatedMaster
        expr: mqtt_broker_problems{cause="outdated_master"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Masters have an outdated state, so gateways neither read them nor store there
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Restart these masters.'
          help: docs/operation/operation.md#alerts

      - alert: MqttSlaveRefusesReads
        expr: mqtt_broker_problems{cause="slave_refuses"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Messages wait for masters, because their slaves refuse to be read
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Set slaveReadEnable=true on the slaves.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerDiskFull
        expr: mqtt_broker_problems{cause="disk_full"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers have full disks
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Free or add space.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerLacksReplicas
        expr: mqtt_broker_problems{cause="too_few_replicas"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers have too few replicas in sync
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Start their slaves.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerRefuses
        expr: mqtt_broker_problems{cause="refuses"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers refuse all messages
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. See their logs, and check their disks.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerRefusesReads
        expr: mqtt_broker_problems{cause="refuses_reads"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers refuse a kind of read, so messages wait
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them, with the request and their answer. For a missing right, run bin/mqtt.sh check.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerSlow
        expr: mqtt_broker_problems{cause="slow"} > 0 unless on (job, instance) mqtt_stepped_back > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers are slow or hang
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Check their processor time, disks and network.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerReadOnly
        expr: mqtt_broker_problems{cause="read_only"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: RocketMQ brokers are read-only
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. After the maintenance, run mqadmin addWritePerm.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerLostMessages
        expr: mqtt_broker_problems{cause="lost_messages"} > 0
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers have lost messages in the last hour
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. See their logs, and check flushDiskType and the replication.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerIndexStalled
        expr: mqtt_broker_problems{cause="index_stalled"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers add no messages to their queues
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. See their logs, and check ulimit -n, vm.max_map_count and their disks.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerIndexBehind
        expr: mqtt_broker_problems{cause="index_behind"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: RocketMQ brokers add messages to their queues late
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Check their processor time and disks.'
          help: docs/operation/operation.md#alerts

      - alert: MqttLightQueueQuota
        expr: mqtt_broker_problems{cause="light_queue_quota"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: RocketMQ brokers have reached their quota of light queues
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Raise maxLmqConsumeQueueNum; with files, first ulimit -n and vm.max_map_count.'
          help: docs/operation/operation.md#alerts

      - alert: MqttFewLightQueues
        expr: mqtt_broker_problems{cause="few_light_queues"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: RocketMQ brokers have little room for more light queues
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Raise their limits, or keep light queues in RocksDB. bin/mqtt.sh check prints the steps.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBoundaryAhead
        expr: mqtt_broker_problems{cause="boundary_ahead"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: RocketMQ brokers will switch to buckets, which cannot be undone
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. RocketMQ consumers of a light queue will get no further messages of gateways. To avoid that, raise maxRocksDbLightQueues.'
          help: docs/operation/operation.md#alerts

      - alert: MqttNoNameBudget
        expr: mqtt_broker_problems{cause="no_name_budget"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: RocketMQ brokers have many light queues, and no limit for their names in the heap
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Set maxRocksDbLightQueues.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerLogNearsLimit
        expr: mqtt_broker_problems{cause="log_nears_limit"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The commit logs of RocketMQ brokers near the limit from which on nothing is stored there
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Replace them with brokers of other names.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBrokerLogTooLong
        expr: mqtt_broker_problems{cause="log_too_long"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Nothing is stored at RocketMQ brokers, because their commit logs are too long
          description: '{{ $labels.instance }} sees {{ $value }}; bin/mqttctl status names them. Replace them with brokers of other names.'
          help: docs/operation/operation.md#alerts

      - alert: MqttStoreRetries
        expr: increase(mqtt_store_retries_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Brokers refuse messages or answer too late
          description: '{{ $labels.instance }} repeated {{ $value | humanize }} attempts to store a message in 2 minutes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttStoreSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(mqtt_store_latency_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: RocketMQ stores messages slowly
          description: '1 % of the messages from {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}.'
          help: docs/operation/operation.md#alerts

      - alert: MqttStoreAtRisk
        expr: sum by (job, instance, reason) (increase(mqtt_store_at_risk_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Brokers store messages less safely than configured
          description: '{{ $value | humanize }} messages from {{ $labels.instance }} in 2 minutes: {{ $labels.reason }}.'
          help: docs/operation/operation.md#alerts

  - name: mqtt-metadata
    rules:
      - alert: MqttMetadataAway
        # Only the last samples count, so the retries during an election cause no alert. An entry is repeated every ten
        # seconds, so with frequent scrapes the last two samples can be equal.
        expr: irate(mqtt_meta_entry_retries_total[3m]) > 0 or rate(mqtt_meta_entry_retries_total[45s]) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The metadata does not answer
          description: '{{ $labels.instance }} has repeated changes for 2 minutes, now {{ $value | humanize }} per second. Most members must run, and one with a new disk does not count: start them.'
          help: docs/operation/operation.md#alerts

      - alert: MqttMemberNotReady
        expr: mqtt_meta_member_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A metadata member is not ready
          description: '{{ $labels.instance }} has no leader, or lacks metadata (ready: {{ $value }}). Keep the other members running; its /readyz names the remedy.'
          help: docs/operation/operation.md#alerts

      - alert: MqttMemberUnreached
        expr: mqtt_meta_member_unreached > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A metadata member runs, but is not reached
          description: '{{ $value }} gateways or members get no answers from {{ $labels.instance }}. Its /readyz names them. Check the firewall and the routes.'
          help: docs/operation/operation.md#alerts

      - alert: MqttMetadataDiffers
        expr: mqtt_meta_members_differing > 0
        labels: {severity: critical}
        annotations:
          summary: Metadata members have different data
          description: '{{ $labels.instance }} differs from {{ $value }} members. Run meta.sh members verify, and give the member that differs an empty data folder.'
          help: docs/operation/operation.md#alerts

      - alert: MqttMetadataDamaged
        expr: mqtt_meta_damages > 0
        labels: {severity: warning}
        annotations:
          summary: Files of the metadata are damaged
          description: '{{ $labels.instance }} has found damage ({{ $value }}). Check its disk; its /status names the file and the remedy.'
          help: docs/operation/operation.md#alerts

      - alert: MqttClockWrong
        expr: abs(mqtt_clock_ahead_ms) / 1000 >= 1
        labels: {severity: warning}
        annotations:
          summary: The clock of a host is wrong
          description: 'The clock of {{ $labels.instance }} differs from the time of the cluster by {{ $value | humanizeDuration }}. Check its time service (NTP), before a second clock is wrong.'
          help: docs/operation/operation.md#alerts

      - alert: MqttDiskSlow
        expr: avg_over_time(mqtt_meta_disk_slow[2m]) > 0.5
        labels: {severity: warning}
        annotations:
          summary: The disk of the metadata hangs or is slow
          description: 'The disk of {{ $labels.instance }} was slow for {{ $value | humanizePercentage }} of two minutes. Check the disk and what else uses it, or replace the host.'
          help: docs/operation/operation.md#alerts

      - alert: MqttDiskLow
        expr: mqtt_meta_disk_low > 0
        labels: {severity: warning}
        annotations:
          summary: The disk of the metadata fills
          description: 'Free or add space at {{ $labels.instance }}, before new data is refused (mqtt_meta_disk_low = {{ $value }}).'
          help: docs/operation/operation.md#alerts

      - alert: MqttDiskFull
        expr: mqtt_meta_disk_full > 0
        labels: {severity: critical}
        annotations:
          summary: The disk of the metadata is full
          description: '{{ $labels.instance }} has no room for new sessions and retained topics (mqtt_meta_disk_full = {{ $value }}). Free or add space.'
          help: docs/operation/operation.md#alerts

      - alert: MqttTopicClosed
        expr: mqtt_topics_closed_in_use > 0
        labels: {severity: warning}
        annotations:
          summary: Devices and services do not hear each other
          description: 'Messages of {{ $value }} topics go astray at {{ $labels.instance }}. mqttctl status names them; run mqttctl topics open NAME --bring, or mqttctl topics close NAME.'
          help: docs/operation/operation.md#alerts

      - alert: MqttBacklogAtRisk
        expr: sum by (job, instance) (mqtt_backlogs_at_risk) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Brokers will soon delete messages that still wait
          description: '{{ $labels.instance }} has found {{ $value }} backlogs or brokers at risk. mqttctl status names them, and tells why.'
          help: docs/operation/operation.md#alerts

      - alert: MqttMetadataSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(mqtt_meta_latency_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The metadata is slow
          description: '1 % of the changes from {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}.'
          help: docs/operation/operation.md#alerts

  - name: mqtt-files
    rules:
      - alert: MqttCertificateExpires
        expr: mqtt_tls_certificate_seconds_left < 14 * 86400 or mqtt_tls_crl_seconds_left < 6 * 3600
        labels: {severity: warning}
        annotations:
          summary: A certificate or revocation list expires soon
          description: 'Listener {{ $labels.listener }} of {{ $labels.instance }} has {{ $value | humanizeDuration }} left.'
          help: docs/operation/operation.md#alerts

      - alert: MqttFileRefused
        expr: >
          increase(mqtt_acl_reloads_total{result="refused"}[1h]) > 0
          or increase(mqtt_auth_file_reloads_total{result="bad"}[1h]) > 0
          or increase(mqtt_tls_reloads_total{result="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A changed file has a mistake, so the earlier content stays valid
          description: '{{ $labels.instance }} refused rules, users, keys or certificates {{ $value | humanize }} times in an hour.'
          help: docs/operation/operation.md#alerts
