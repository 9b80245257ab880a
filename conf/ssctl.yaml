# ~/.config/surestate/config.yaml, or the file in SSCTL_CONFIG. Options and SSCTL_* variables take precedence.
server: server-1:7300,server-2:7300,server-3:7300
# Python calls port 7302 of these hosts, unless this names other addresses:
# url: https://surestate.example.org:443

# Paths are relative to this file.
ca: ca.pem
tokenFile: token
# Or a client certificate:
# cert: client.pem
# key: client.key
