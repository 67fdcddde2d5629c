#!/bin/sh
# Prepares or runs one Galera node. Usage: sh node.sh init|start DIR INDEX
# It needs: sudo apt install mariadb-server
set -eu
action=$1 dir=$2 index=$3
PATH="$PATH:/usr/sbin:$PWD/bin"
command -v mariadbd >/dev/null || { echo "cannot find mariadbd: sudo apt install mariadb-server" >&2; exit 1; }

# As root, the rsync of a state transfer would switch to the user nobody, who cannot write to DIR. In this namespace, root has that name.
[ "$(id -u)" != 0 ] || exec unshare --user --map-user=65534 --map-group=65534 sh "$0" "$@"

if [ "$action" = init ]; then
  mkdir "$dir/data"
  # The other nodes copy the data of the first.
  [ "$index" = 1 ] || exit 0
  mariadb-install-db --defaults-file="$dir/my.cnf" --wsrep-on=OFF --skip-test-db >/dev/null
  exec mariadbd --defaults-file="$dir/my.cnf" --wsrep-on=OFF --bootstrap <"$dir/schema.sql"
fi

option=
if [ ! -e "$dir/data/grastate.dat" ]; then
  [ "$index" != 1 ] || option=--wsrep-new-cluster
elif [ -e "$dir/data/ibdata1" ]; then
  # After a crash, only InnoDB knows the node's last transaction. MariaDB's own service asks it in the same way.
  position=$(mariadbd --defaults-file="$dir/my.cnf" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: *//p' | tail -n 1)
  [ -z "$position" ] || option=--wsrep-start-position=$position
fi
exec mariadbd --defaults-file="$dir/my.cnf" $option
