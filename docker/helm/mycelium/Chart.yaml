apiVersion: v2
name: mycelium
description: A fleet of Mycelium nodes with its journal in an existing PostgreSQL or Cassandra.
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.25.0-0"
