apiVersion: v1
kind: Service
metadata:
  name: ${name}
  labels: ${labels}
spec:
  selector: ${labels}
  ports:
    - {name: grpc, port: 7300}
    - {name: https, port: 7302}
