apiVersion: v2
name: quorate
description: A coordination service for locks, leaders, configuration and discovery that speaks ZooKeeper's protocol
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.25.0-0"
keywords: [coordination, locks, leader-election, zookeeper]
