{{- $name := include "hamster.name" . -}}
{{- $ingress := .Values.ingress -}}
{{- $websites := $ingress.websiteHosts | default list -}}
{{- $hosts := concat $ingress.hosts (list $ingress.consoleHost) $websites | compact -}}
{{- if $hosts -}}
{{- $annotations := deepCopy ($ingress.annotations | default dict) -}}
{{- if .Values.tls.existingSecret -}}
{{- $annotations = merge $annotations (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS") -}}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  {{- include "hamster.metadata" . | nindent 2 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - secretName: {{ quote . }}
      hosts: {{ toJson $hosts }}
  {{- end }}
  rules:
    {{- range $hosts }}
    {{- $port := eq . $ingress.consoleHost | ternary "console" (has . $websites | ternary "website" "s3") }}
    - host: {{ quote . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}{{ if ne $port "s3" }}-{{ $port }}{{ end }}
                port:
                  name: {{ $port }}
    {{- end }}
{{- end }}
