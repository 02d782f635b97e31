{{- $name := include "hamster.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  {{- include "hamster.metadata" . | nindent 2 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  # The nodes need each other's names to become ready, and while they wait to stop.
  publishNotReadyAddresses: true
  selector:
    {{- include "hamster.selector" . | nindent 4 }}
  ports:
    - {name: cluster, port: 7946, targetPort: cluster}
    - {name: admin, port: 10000, targetPort: admin}
{{- $services := dict "s3" .Values.service }}
{{- if .Values.console.expose }}{{ $_ := set $services "console" .Values.console.service }}{{ end }}
{{- if (.Values.website).expose }}{{ $_ := set $services "website" .Values.website.service }}{{ end }}
{{- range $port, $service := $services }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}{{ if ne $port "s3" }}-{{ $port }}{{ end }}
  {{- include "hamster.metadata" $ | nindent 2 }}
    app.kubernetes.io/component: {{ $port }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector:
    {{- include "hamster.selector" $ | nindent 4 }}
  ports:
    - name: {{ $port }}
      port: {{ int $service.port }}
      targetPort: {{ $port }}
      appProtocol: {{ include "hamster.scheme" $ }}
{{- end }}
