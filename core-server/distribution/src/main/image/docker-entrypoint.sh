#!/bin/sh
# Charts for ZooKeeper's image call this path. The server itself reads the variables.
exec "$@"
