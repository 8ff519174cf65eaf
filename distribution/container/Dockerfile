# SPDX-License-Identifier: Apache-2.0
#
# A gateway or, with bin/meta.sh or bin/front.sh as entry point, a metadata member or a front. Built in the folder of the unpacked archive:
#
#     docker build -f container/Dockerfile -t rocketmq-mqtt:3.0.0-SNAPSHOT .

FROM eclipse-temurin:25-jre
LABEL org.opencontainers.image.title=rocketmq-mqtt org.opencontainers.image.version=3.0.0-SNAPSHOT org.opencontainers.image.licenses=Apache-2.0

COPY bin/ /opt/rocketmq-mqtt/bin/
COPY conf/ /opt/rocketmq-mqtt/conf/
COPY lib/ /opt/rocketmq-mqtt/lib/
COPY lib-example/ /opt/rocketmq-mqtt/lib-example/
COPY licenses/ /opt/rocketmq-mqtt/licenses/
COPY LICENSE NOTICE THIRD-PARTY.txt sbom.json /opt/rocketmq-mqtt/
RUN install -d -o 10001 -g 10001 /home/mqtt /home/mqtt/data /home/mqtt/logs /home/mqtt/run

USER 10001:10001
WORKDIR /home/mqtt
ENV MQTT_HOME=/home/mqtt
# With an archive of the loaded classes, containers start faster. Its trial run can time out on a busy host.
RUN /opt/rocketmq-mqtt/bin/mqtt.sh archive || echo "the image has no archive of classes: containers start more slowly"
# All else can be read-only, except /tmp. A new volume for run/ gets a copy of the archive.
VOLUME ["/home/mqtt/data", "/home/mqtt/logs", "/home/mqtt/run"]
EXPOSE 1883 7001 7002 8081 9090 9091 9092 14567/udp

# The script hands signals on to Java and ends with it.
ENTRYPOINT ["/opt/rocketmq-mqtt/bin/mqtt.sh"]
CMD ["start", "--foreground"]
HEALTHCHECK --interval=15s --timeout=10s --start-period=60s CMD ["/opt/rocketmq-mqtt/bin/mqtt.sh", "ready"]
