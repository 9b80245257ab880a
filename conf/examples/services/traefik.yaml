# Traefik for a cluster of three servers. Keep this file private, and put traefik-servers.yaml and the cluster's ca.pem beside it.
#   ssctl token create traefik --role router
#   traefik --configfile traefik.yaml
global: {checkNewVersion: false}
entryPoints:
  web: {address: "0.0.0.0:8000", asDefault: true}
  surestate: {address: "127.0.0.1:8001"}
providers:
  file: {filename: traefik-servers.yaml}
  http:
    endpoint: http://127.0.0.1:8001/v1/endpoints/traefik
    headers: {Authorization: Bearer TOKEN}
