apiVersion: v2
name: bookstore
description: An online bookstore whose checkout executes every order exactly once
type: application
version: 1.0.0
appVersion: 1.0.0
# The executors read their member ID from the pod index label.
kubeVersion: ">=1.28.0-0"
