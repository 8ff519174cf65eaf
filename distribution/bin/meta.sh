#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts and stops a separate metadata member. "meta.sh help" describes the commands. Needs only a POSIX shell and Java.

usage() {
    cat <<'EOF'
usage: meta.sh start [--foreground]
       meta.sh stop | status | ready | restart | help | --version
       meta.sh members [add ADDRESS | remove ADDRESS | replace OLD NEW | verify | reset]
       meta.sh backup FILE | restore [--metadata-only] FILE

  start         starts the member, and returns when it listens; the group elects a leader when most members run
    --foreground  does not return, logs to the terminal, and ends with exit code 0 after SIGTERM or Ctrl-C
                  (for containers and service managers)
  stop          stops the member, and returns when it has ended
  status        shows the state of the member; exit code 0 if it runs, 3 otherwise
  ready         exit code 0 if the member has the metadata and knows a leader, 1 if not, 3 if it does not run
  members       shows the members of the group; works on the host of each member, node and gateway
    add ADDRESS       adds a running member that has an empty data folder
    remove ADDRESS    removes a member, which may be stopped
    replace OLD NEW   replaces a member by a running one that has an empty data folder
    verify            compares new checksums of the metadata; exit code 0 if all members have the same,
                      and each of clusterNodes is a member
    reset             makes this stopped member the only one of a new group, with the metadata that it has stored;
                      only if most members are lost
  backup        writes configuration, users, tokens, plug-ins and metadata to a new file; the member may be running
  restore       restores a backup while the member is stopped, and keeps what it replaces under another name
    --metadata-only  restores only the metadata, for example from the backup of another member

Set selfAddress and membersAddress in conf/meta.conf before the first start, and the clusterSecret of the gateways in
conf/service.conf. A node of clusterNodes contains its member: start it with mqtt.sh, and use this script only for
members, backup and restore.

environment:
  MQTT_HOME             folder of conf/, logs/, data/ and run/ (default: the installation folder);
                        each member needs its own
  JAVA_HOME             Java 25 or later (default: java in PATH)
  MQTT_META_JAVA_OPTS   JVM options of the member (default: -Xms128m -Xmx512m)
  MQTT_START_TIMEOUT    seconds until a start fails (default: 60)
  MQTT_STOP_TIMEOUT     seconds until a stop kills the process (default: 60)
  MQTT_<KEY>            overrides a key in conf/, for example MQTT_SELF_ADDRESS=10.0.0.1:8081

exit codes: 2 wrong configuration, 3 port in use (status: not running), 5 data folder in use or not writable,
            64 wrong usage, 1 other errors
EOF
}

# The installation folder is above the folder of this script. The script may be called through symbolic links.
file=$0
while [ -L "$file" ]; do
    link=$(readlink "$file") || exit 1
    case $link in
        /*) file=$link ;;
        *) file=$(dirname "$file")/$link ;;
    esac
done
INSTALL=$(CDPATH='' cd -P "$(dirname "$file")/.." && pwd -P) || exit 1
SCRIPT=meta.sh
ROLES="meta meta-trial"
# shellcheck source=SCRIPTDIR/common.sh
. "$INSTALL/bin/common.sh"

launch_main() {
    launch_part meta "$INSTALL/lib/*" "${MQTT_META_JAVA_OPTS:--Xms128m -Xmx512m}" MetaMain "$1"
}

if [ "${1:-}" = members ]; then
    shift
    run_java "$INSTALL/lib/*" -Dmqtt.role=members -Dmqtt.logs="$LOGS" \
        -Dlogback.configurationFile="$(conf_file logback.xml)" \
        org.apache.rocketmq.mqtt.launcher.MembersMain --conf "$CONF" --home "$HOME_DIR" "$@"
fi
run_command "$@"
