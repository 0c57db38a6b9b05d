# For stories with `discovery: kubernetes`.
current-context: simulated
contexts: [{name: simulated, context: {cluster: simulated, namespace: druid}}]
clusters: [{name: simulated, cluster: {server: "http://api1:6443"}}]
