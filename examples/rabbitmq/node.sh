#!/bin/sh
# Starts one node of RabbitMQ. Usage: node.sh DIR REAL FRONT DIST_PORT TICKTIME
dir=$1 real=$2 front=$3 port=$4 ticktime=$5
server=/usr/lib/rabbitmq/bin/rabbitmq-server
[ -z "$RABBITMQ_PREFIX" ] || { server=$RABBITMQ_PREFIX/lib/rabbitmq/sbin/rabbitmq-server; PATH=$RABBITMQ_PREFIX/bin:$PATH; }
[ -x "$server" ] || { echo "$server is missing. Install it with: sudo apt install rabbitmq-server" >&2; exit 1; }

export HOME="$dir" RABBITMQ_MNESIA_BASE="$dir/data" RABBITMQ_LOG_BASE="$dir/log" RABBITMQ_LOGS=-
export RABBITMQ_CONFIG_FILE="$dir/rabbitmq.conf" RABBITMQ_ENABLED_PLUGINS_FILE="$dir/enabled_plugins"
# These files do not exist, so the computer's own configuration has no effect.
export RABBITMQ_CONF_ENV_FILE="$dir/none" RABBITMQ_ADVANCED_CONFIG_FILE="$dir/none.config"
export RABBITMQ_USE_LONGNAME=true RABBITMQ_NODENAME="rabbit@$front" RABBITMQ_DIST_PORT="$port" ERL_CRASH_DUMP_SECONDS=0
# These flags reach every VM, also the one that RabbitMQ runs each minute to start epmd. That one would listen on 0.0.0.0.
export ERL_AFLAGS="-start_epmd false -kernel inet_dist_use_interface {$(echo "$real" | tr . ,)}"
# An epmd of the computer's own must not hear of these nodes.
export ERL_EPMD_PORT=14369

# Erlang reads its cookie from this file, where other users cannot see it.
(umask 277 && rm -f "$dir/.erlang.cookie" && printf %s "$SPLITBRAIN_PASSWORD" >"$dir/.erlang.cookie")

# RabbitMQ would test its distribution port on 0.0.0.0, which the relay and the other nodes hold. It skips that test in a VM that is
# already distributed, so the VM gets its name here, and a fixed port in place of epmd.
distribution="-name rabbit@$front -erl_epmd_port $port"
# Several VMs share the processors, so each has one scheduler, which does not spin.
schedulers="+S 1:1 +SDcpu 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="$schedulers $distribution -kernel net_ticktime $ticktime -run file script $dir/admin.script"
cp ./admin.script "$dir"
exec "$server"
