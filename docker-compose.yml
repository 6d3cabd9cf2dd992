# A mesh of three nodes, monitored by Prometheus and Grafana.
#
#   echo "MALLA_SECRET=$(openssl rand -hex 32)" > .env && chmod 600 .env     # once: create the shared secret of the mesh
#   docker compose up --build --detach --wait
#   docker compose logs | grep setup=      # open one of these links to create the first administrator
#   docker compose up --detach --scale converter=4      # add four convert-only nodes
#
# Web page and API: http://localhost:8001, :8002 or :8003. Grafana: http://localhost:3000, Prometheus: :9090.
# To use the nodes from other computers, add this machine's name or address to .env, such as MALLA_HOST=nas.local.
# Every image name can be replaced in .env: MALLA_IMAGE, MALLA_BUILDER, MALLA_RUNTIME, PROMETHEUS_IMAGE, GRAFANA_IMAGE.

x-settings: &settings
  MALLA_SECRET: ${MALLA_SECRET:?is not set; the top of docker-compose.yml shows how to create one}
  MALLA_SIGNUP: ${MALLA_SIGNUP:-open}
  MALLA_LOG_FORMAT: ${MALLA_LOG_FORMAT:-json}

x-node: &node
  image: ${MALLA_IMAGE:-malla:local}
  pull_policy: never    # node1 builds or pulls the image for all nodes
  # All nodes use the same command. The first to start waits for the others, then they elect a leader. Addresses may
  # change at every start, because a node's identity is stored in its data directory.
  command:
    - serve
    - --bootstrap-expect=3
    - --join=node1:7946,node2:7946,node3:7946
  healthcheck:
    test: [CMD, malla, health, --ready]    # once ready, the setup link is in the log
    interval: 5s
    timeout: 5s
    start_period: 1m
  init: true
  # A node that left the mesh or was removed logs the reason and exits with code 6. Docker treats that as a crash and keeps
  # restarting it in vain, eventually once a minute. Remove the service, or empty its volume to get a new node.
  restart: unless-stopped
  stop_grace_period: 30s
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  # Browsers and commands reach a node at its MALLA_NODE_URL, so change that with the port. Nodes and Prometheus use Docker's network.
  node1:
    <<: *node
    build:
      context: .
      args:
        BUILDER: ${MALLA_BUILDER:-golang:1.27-trixie}
        RUNTIME: ${MALLA_RUNTIME:-debian:trixie-slim}
        VERSION: ${MALLA_VERSION:-}
    pull_policy: missing
    environment: {<<: *settings, MALLA_NAME: node1, MALLA_NODE_URL: "http://${MALLA_HOST:-localhost}:8001"}
    ports: ["8001:8000"]
    volumes: ["node1:/data"]

  node2:
    <<: *node
    environment: {<<: *settings, MALLA_NAME: node2, MALLA_NODE_URL: "http://${MALLA_HOST:-localhost}:8002"}
    ports: ["8002:8000"]
    volumes: ["node2:/data"]

  node3:
    <<: *node
    environment: {<<: *settings, MALLA_NAME: node3, MALLA_NODE_URL: "http://${MALLA_HOST:-localhost}:8003"}
    ports: ["8003:8000"]
    volumes: ["node3:/data"]

  # Convert-only nodes, started by --scale converter=N. They join with the secret, or with MALLA_CONVERTER_CODE if .env has it:
  # a code from malla nodes invite --convert-only.
  converter:
    <<: *node
    deploy: {replicas: 0}
    depends_on: [node1, node2, node3]    # so they stop first, while the mesh can still remove them
    command: [serve, --convert-only, --leave-on-stop]
    environment:
      MALLA_JOIN: ${MALLA_CONVERTER_CODE:-node1:7946,node2:7946,node3:7946}
      # Compose cannot omit a variable, so the code overwrites the secret. A node with such a code does not use this value.
      MALLA_SECRET: ${MALLA_CONVERTER_CODE:-${MALLA_SECRET}}
      MALLA_LOG_FORMAT: ${MALLA_LOG_FORMAT:-json}

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    restart: unless-stopped
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./examples/monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./examples/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    restart: unless-stopped
    depends_on: [prometheus]
    environment:
      # Anyone who can reach the port can view. Changes need Grafana's own login (admin; you change the password at first login).
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/malla.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./examples/monitoring/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./examples/monitoring/grafana/dashboards:/var/lib/grafana/dashboards:ro
      - grafana:/var/lib/grafana

volumes:
  node1:
  node2:
  node3:
  prometheus:
  grafana:
