{{- /* Refuses values that do not fit each other, or the cluster that runs. Makes no object. */ -}}
{{- $replicas := int .Values.replicas -}}

{{- if eq $replicas 2 -}}
{{- fail "replicas is 1, or 3 and more: two nodes serve only while both are up" -}}
{{- end -}}

{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "hamster.name" .) -}}
{{- if and (lt $replicas (int .spec.replicas)) (ne $replicas (int $.Values.shrinkTo)) -}}
{{- fail (printf "%d replicas run, and %d would cut off the data on the others. If you have drained and removed these nodes, say shrinkTo=%d. See docs/guides/kubernetes.md#shrink" (int .spec.replicas) $replicas $replicas) -}}
{{- end -}}
{{- if and (lt $replicas (int .spec.replicas)) (include "hamster.isShrinkToUsed" $) -}}
{{- fail (printf "shrinkTo=%d is left over from an earlier shrink, and does not confirm this one. If you have drained and removed the other nodes, upgrade once with shrinkTo=0, and then repeat this upgrade. See docs/guides/kubernetes.md#shrink" $replicas) -}}
{{- end -}}
{{- end -}}

{{- if and .Values.console.expose (not (or .Values.tls.existingSecret .Values.trustedProxies .Values.console.allowHttp)) -}}
{{- fail "console.expose: keys would cross the network in clear. Set tls.existingSecret, or trustedProxies for an Ingress with TLS, or console.allowHttp" -}}
{{- end -}}

{{- with .Values.ingress.consoleHost -}}
{{- if not $.Values.console.expose }}{{ fail "ingress.consoleHost needs console.expose" }}{{ end -}}
{{- if has . $.Values.ingress.hosts }}{{ fail "ingress.consoleHost must not be one of ingress.hosts" }}{{ end -}}
{{- if not (or $.Values.ingress.tlsSecret $.Values.console.allowHttp) -}}
{{- fail "ingress.consoleHost: keys would cross the network in clear. Set ingress.tlsSecret, or console.allowHttp if TLS ends before the Ingress" -}}
{{- end -}}
{{- end -}}

{{- if and (or .Values.ingress.websiteHosts (.Values.website).domain) (not (.Values.website).expose) -}}
{{- fail "ingress.websiteHosts and website.domain need website.expose" -}}
{{- end -}}
{{- range .Values.ingress.websiteHosts -}}
{{- if has . (append $.Values.ingress.hosts $.Values.ingress.consoleHost) -}}
{{- fail (printf "ingress.websiteHosts: %s is already the name of S3 or the console" .) -}}
{{- end -}}
{{- end -}}

{{- if and .Values.declaration .Values.declarationText -}}
{{- fail "give declaration or declarationText, not both" -}}
{{- end -}}
{{- include "hamster.checkDeclared" (dict "path" "declaration" "value" .Values.declaration) -}}

{{- $own := list "admin" "advertise" "apply" "buckets" "config" "console" "console-allow-http" "data-dir" "disks" "host" "init" "listen" "master-key-file" "no-s3" "node" "peers" "root-key-file" "s3" "tls-cert" "tls-key" "trusted-proxy" "website" "website-domain" "zone" -}}
{{- range $name, $_ := .Values.settings -}}
{{- if has $name $own -}}
{{- fail (printf "settings.%s: the chart decides this. See values.yaml for what you can set" $name) -}}
{{- end -}}
{{- if regexMatch "(secret|token|password|access-key(-id)?)(-2)?$" $name -}}
{{- fail (printf "settings.%s: a ConfigMap is no place for a secret. Use existingSecret or extraEnv" $name) -}}
{{- end -}}
{{- end -}}
