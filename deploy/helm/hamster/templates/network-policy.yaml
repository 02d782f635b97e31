{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "hamster.name" . }}
  {{- include "hamster.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "hamster.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7946}]
      from:
        - podSelector:
            matchLabels:
              {{- include "hamster.selector" . | nindent 14 }}
    - ports: [{port: 9000}, {port: 9001}{{ if (.Values.website).expose }}, {port: 9002}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with .Values.networkPolicy.monitors }}
    - ports: [{port: 10000}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
