# SPDX-License-Identifier: Apache-2.0
#
# promtool test rules prometheus-rules-test.yml
rule_files: [prometheus-rules.yml]
evaluation_interval: 1m

tests:
  - name: a gateway that starts and stays idle causes no alert
    interval: 1m
    input_series:
      - {series: 'up{job="mqtt-gateway",instance="one"}', values: '0 1x60'}
      - {series: 'mqtt_connections{job="mqtt-gateway",instance="one"}', values: '_ 0x60'}
      - {series: 'mqtt_subscriptions{job="mqtt-gateway",instance="one"}', values: '_ 0x60'}
      - {series: 'mqtt_cursors_behind{job="mqtt-gateway",instance="one"}', values: '_ 0x60'}
      - {series: 'mqtt_connects_total{job="mqtt-gateway",instance="one",result="accepted"}', values: '_ 0x60'}
      - {series: 'mqtt_connects_total{job="mqtt-gateway",instance="one",result="bad_credentials"}', values: '_ 0x60'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="store_failed"}', values: '_ 0x60'}
      # at the start, the event loops are late for a moment, and the metadata needs a second attempt
      - {series: 'mqtt_overload{job="mqtt-gateway",instance="one",signal="loop_lag"}', values: '_ 1 0x59'}
      - {series: 'mqtt_meta_entry_retries_total{job="mqtt-gateway",instance="one"}', values: '_ 0 1x59'}
      - {series: 'mqtt_meta_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="1"}', values: '_ 10+10x59'}
      - {series: 'mqtt_meta_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="+Inf"}', values: '_ 11+10x59'}
      - {series: 'mqtt_store_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="1"}', values: '_ 0x60'}
      - {series: 'mqtt_store_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="+Inf"}', values: '_ 0x60'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h, exp_samples: []}

  - name: qualities of normal operation cause no alert
    interval: 1m
    input_series:
      # the only gateway restarts
      - {series: 'mqtt_front_gateways{job="mqtt-front",instance="one"}', values: '1x10 0 1x48'}
      # the only front restarts, and another one crashes and is back at once
      - {series: 'mqtt_fronts_missing{job="mqtt-gateway",instance="one"}', values: '0x20 1 0x38'}
      - {series: 'mqtt_front_up{job="mqtt-gateway",instance="one",front="a",version="2"}', values: '1x30 0 1x28'}
      # each evening, half of the clients leave within some hours
      - {series: 'mqtt_connections{job="mqtt-gateway",instance="one"}', values: '10000-50x60'}
      - {series: 'mqtt_subscriptions{job="mqtt-gateway",instance="one"}', values: '10000-50x60'}
      - {series: 'mqtt_cursors_behind{job="mqtt-gateway",instance="one"}', values: '500x60'}
      - {series: 'mqtt_connects_total{job="mqtt-gateway",instance="one",result="accepted"}', values: '0+100x60'}
      - {series: 'mqtt_connects_total{job="mqtt-gateway",instance="one",result="bad_credentials"}', values: '0+10x60'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="qos0_while_away"}', values: '0+100x60'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="message_expired"}', values: '0+100x60'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="client_flaps"}', values: '0+1x60'}
      - {series: 'mqtt_peer_events_total{job="mqtt-gateway",instance="one",way="link"}', values: '0+100x60'}
      - {series: 'mqtt_webhook_lag_ms{job="mqtt-gateway",instance="one"}', values: '0 5000 0x58'}
      - {series: 'mqtt_tls_certificate_seconds_left{job="mqtt-gateway",instance="one",listener="tls"}', values: '5000000x60'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h, exp_samples: []}

  - name: an election causes no alert, and the loss of the metadata does within three minutes
    interval: 1m
    input_series:
      - {series: 'mqtt_meta_entry_retries_total{job="mqtt-gateway",instance="one"}', values: '0x4 3 9x14 19+10x5'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 23m
        exp_samples: [{labels: '{alertname="MqttMetadataAway"}', value: 1}]

  - name: the loss of the metadata causes its alert if scrapes are more frequent than retries
    interval: 5s
    input_series:
      - {series: 'mqtt_meta_entry_retries_total{job="mqtt-gateway",instance="one"}', values: '0x2 1x2 2x2 3x2 4x2 5x2 6x2 7x2 8x2 9x2 10x2 11x2 12x2 13x2 14x2 15x2 16x2'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{labels: '{alertname="MqttMetadataAway"}', value: 1}]

  - name: each problem causes its alert
    interval: 1m
    input_series:
      - {series: 'up{job="mqtt-meta",instance="m1"}', values: '0x30'}
      - {series: 'mqtt_connections{job="mqtt-gateway",instance="one"}', values: '1000x25 600x5'}
      - {series: 'mqtt_subscriptions{job="mqtt-gateway",instance="one"}', values: '1000x30'}
      - {series: 'mqtt_cursors_behind{job="mqtt-gateway",instance="one"}', values: '200x30'}
      - {series: 'mqtt_connects_total{job="mqtt-gateway",instance="one",result="unavailable"}', values: '0+10x30'}
      - {series: 'mqtt_front_gateways{job="mqtt-front",instance="one"}', values: '0x30'}
      - {series: 'mqtt_front_up{job="mqtt-gateway",instance="one",front="a",version="2"}', values: '0x30'}
      - {series: 'mqtt_front_up{job="mqtt-gateway",instance="two",front="a",version="2"}', values: '0x30'}
      - {series: 'mqtt_fronts_missing{job="mqtt-gateway",instance="one"}', values: '1x30'}
      - {series: 'mqtt_connects_total{job="mqtt-gateway",instance="one",result="not_authorized"}', values: '0+100x30'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="too_many_connections"}', values: '0+10x30'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="store_failed"}', values: '0x25 1x5'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="dead_letter"}', values: '0x25 1x5'}
      - {series: 'mqtt_discard_total{job="mqtt-gateway",instance="one",reason="subscription_failed"}', values: '0x25 1x5'}
      - {series: 'mqtt_overload{job="mqtt-gateway",instance="one",signal="heap"}', values: '1x30'}
      - {series: 'mqtt_peer_events_total{job="mqtt-gateway",instance="one",way="topic"}', values: '0+10x30'}
      - {series: 'mqtt_webhook_lag_ms{job="mqtt-gateway",instance="one"}', values: '0+60000x30'}
      - {series: 'mqtt_brokers_storing{job="mqtt-gateway",instance="one"}', values: '0x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="away"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="outdated_master"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="slave_refuses"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="disk_full"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="too_few_replicas"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="refuses"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="slow"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="read_only"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="lost_messages"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="index_stalled"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="index_behind"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="light_queue_quota"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="few_light_queues"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="boundary_ahead"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="no_name_budget"}', values: '1x30'}
      # This gateway does not reach a broker that works, so it must not count for the alerts of brokers.
      - {series: 'mqtt_stepped_back{job="mqtt-gateway",instance="sick"}', values: '1x30'}
      - {series: 'mqtt_brokers_storing{job="mqtt-gateway",instance="sick"}', values: '0x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="sick",cause="away"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="sick",cause="slow"}', values: '1x30'}
      - {series: 'mqtt_cut_off{job="mqtt-gateway",instance="one"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="refuses_reads"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="log_nears_limit"}', values: '1x30'}
      - {series: 'mqtt_broker_problems{job="mqtt-gateway",instance="one",cause="log_too_long"}', values: '1x30'}
      - {series: 'mqtt_store_retries_total{job="mqtt-gateway",instance="one"}', values: '0+1x30'}
      - {series: 'mqtt_store_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="1"}', values: '0x30'}
      - {series: 'mqtt_store_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="2.5"}', values: '0+10x30'}
      - {series: 'mqtt_store_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="+Inf"}', values: '0+10x30'}
      - {series: 'mqtt_store_at_risk_total{job="mqtt-gateway",instance="one",reason="no_slave"}', values: '0+10x30'}
      - {series: 'mqtt_meta_entry_retries_total{job="mqtt-gateway",instance="one"}', values: '0+10x30'}
      - {series: 'mqtt_meta_member_ready{job="mqtt-meta",instance="two"}', values: '0x30'}
      - {series: 'mqtt_meta_members_differing{job="mqtt-meta",instance="two"}', values: '1x30'}
      - {series: 'mqtt_meta_member_unreached{job="mqtt-meta",instance="two"}', values: '2x30'}
      - {series: 'mqtt_meta_disk_slow{job="mqtt-gateway",instance="one"}', values: '1x30'}
      - {series: 'mqtt_clock_ahead_ms{job="mqtt-gateway",instance="one"}', values: '-604800000x30'}
      - {series: 'mqtt_meta_disk_low{job="mqtt-gateway",instance="one"}', values: '1x30'}
      - {series: 'mqtt_meta_disk_full{job="mqtt-gateway",instance="one"}', values: '1x30'}
      - {series: 'mqtt_topics_closed_in_use{job="mqtt-gateway",instance="one"}', values: '1x30'}
      - {series: 'mqtt_backlogs_at_risk{job="mqtt-gateway",instance="one",reason="too_large"}', values: '1x30'}
      - {series: 'mqtt_meta_damages{job="mqtt-meta",instance="two"}', values: '1x30'}
      - {series: 'mqtt_meta_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="1"}', values: '0x30'}
      - {series: 'mqtt_meta_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="2.5"}', values: '0+10x30'}
      - {series: 'mqtt_meta_latency_seconds_bucket{job="mqtt-gateway",instance="one",le="+Inf"}', values: '0+10x30'}
      - {series: 'mqtt_tls_certificate_seconds_left{job="mqtt-gateway",instance="one",listener="tls"}', values: '90000x30'}
      - {series: 'mqtt_acl_reloads_total{job="mqtt-gateway",instance="one",result="refused"}', values: '0x25 1x5'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="MqttProcessAway"}', value: 1}
          - {labels: '{alertname="MqttConnectionsFell"}', value: 1}
          - {labels: '{alertname="MqttConnectionsUnanswered"}', value: 1}
          - {labels: '{alertname="MqttFrontWithoutGateway"}', value: 1}
          - {labels: '{alertname="MqttFrontLost"}', value: 1}
          - {labels: '{alertname="MqttNoFront"}', value: 1}
          - {labels: '{alertname="MqttLoginsRefused"}', value: 1}
          - {labels: '{alertname="MqttConnectionsLimited"}', value: 1}
          - {labels: '{alertname="MqttMessagesNotStored"}', value: 1}
          - {labels: '{alertname="MqttMessagesNotDelivered"}', value: 1}
          - {labels: '{alertname="MqttSubscriptionsFailed"}', value: 1}
          - {labels: '{alertname="MqttOverload"}', value: 1}
          - {labels: '{alertname="MqttSubscribersBehind"}', value: 1}
          - {labels: '{alertname="MqttGatewaysNotLinked"}', value: 1}
          - {labels: '{alertname="MqttWebhookBehind"}', value: 1}
          - {labels: '{alertname="MqttNoBrokerStores"}', value: 1}
          - {labels: '{alertname="MqttBrokerAway"}', value: 1}
          - {labels: '{alertname="MqttBrokerHasOutdatedMaster"}', value: 1}
          - {labels: '{alertname="MqttSlaveRefusesReads"}', value: 1}
          - {labels: '{alertname="MqttBrokerDiskFull"}', value: 1}
          - {labels: '{alertname="MqttBrokerLacksReplicas"}', value: 1}
          - {labels: '{alertname="MqttBrokerRefuses"}', value: 1}
          - {labels: '{alertname="MqttBrokerSlow"}', value: 1}
          - {labels: '{alertname="MqttBrokerReadOnly"}', value: 1}
          - {labels: '{alertname="MqttBrokerLostMessages"}', value: 1}
          - {labels: '{alertname="MqttBrokerIndexStalled"}', value: 1}
          - {labels: '{alertname="MqttBrokerIndexBehind"}', value: 1}
          - {labels: '{alertname="MqttLightQueueQuota"}', value: 1}
          - {labels: '{alertname="MqttFewLightQueues"}', value: 1}
          - {labels: '{alertname="MqttBoundaryAhead"}', value: 1}
          - {labels: '{alertname="MqttNoNameBudget"}', value: 1}
          - {labels: '{alertname="MqttGatewaySteppedBack"}', value: 1}
          - {labels: '{alertname="MqttGatewayCutOff"}', value: 1}
          - {labels: '{alertname="MqttBrokerRefusesReads"}', value: 1}
          - {labels: '{alertname="MqttBrokerLogNearsLimit"}', value: 1}
          - {labels: '{alertname="MqttBrokerLogTooLong"}', value: 1}
          - {labels: '{alertname="MqttStoreRetries"}', value: 1}
          - {labels: '{alertname="MqttStoreSlow"}', value: 1}
          - {labels: '{alertname="MqttStoreAtRisk"}', value: 1}
          - {labels: '{alertname="MqttMetadataAway"}', value: 1}
          - {labels: '{alertname="MqttMemberNotReady"}', value: 1}
          - {labels: '{alertname="MqttMetadataDiffers"}', value: 1}
          - {labels: '{alertname="MqttMetadataDamaged"}', value: 1}
          - {labels: '{alertname="MqttMemberUnreached"}', value: 1}
          - {labels: '{alertname="MqttClockWrong"}', value: 1}
          - {labels: '{alertname="MqttDiskSlow"}', value: 1}
          - {labels: '{alertname="MqttDiskLow"}', value: 1}
          - {labels: '{alertname="MqttDiskFull"}', value: 1}
          - {labels: '{alertname="MqttTopicClosed"}', value: 1}
          - {labels: '{alertname="MqttBacklogAtRisk"}', value: 1}
          - {labels: '{alertname="MqttMetadataSlow"}', value: 1}
          - {labels: '{alertname="MqttCertificateExpires"}', value: 1}
          - {labels: '{alertname="MqttFileRefused"}', value: 1}
    alert_rule_test:
      - alertname: MqttWebhookBehind
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: mqtt-gateway, instance: one, severity: warning}
            exp_annotations:
              summary: The webhook does not accept events
              description: The oldest event on one has waited for 30m 0s.
              help: docs/operation/operation.md#alerts
