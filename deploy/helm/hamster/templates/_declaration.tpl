{{/*
Walks through `declaration`. Helm has read it already, and has made 1 of 01 and false of no. A
lifecycle rule would then delete under another prefix. Takes a dict with path and value.
*/}}
{{- define "hamster.checkDeclared" -}}
{{- $path := .path -}}
{{- $numbers := "[.-](bytes|objects|days|years|than|seconds?|versions|priority|size)$" -}}
{{- $texts := "(\\]|\\..+\\..+\\.tags\\..*|\\.(prefix|suffix|id|name|description|label|owner|user|groups|policies|bucket|region|key|access-key|secret-key|webhook|remote))$" -}}
{{- $secrets := "\\.(secret-key|client-secret|signing-secret|session-token|token)$" -}}
{{- if kindIs "map" .value -}}
{{- range $name, $value := .value -}}
{{- if regexMatch "^(true|false|-?(0|[1-9][0-9]*)(\\.[0-9]+)?(e[+-][0-9]+)?)$" $name -}}
{{- fail (printf "%s.%s: Helm may have changed this name. Put quotes around a name such as no or 007. If it is right, use declarationText" $path $name) -}}
{{- end -}}
{{- if and (ne $name "Condition") (not (hasPrefix "declaration.x-" (print $path "." $name))) -}}
{{- include "hamster.checkDeclared" (dict "path" (print $path "." $name) "value" $value) -}}
{{- end -}}
{{- end -}}
{{- else if kindIs "slice" .value -}}
{{- range $place, $value := .value -}}
{{- include "hamster.checkDeclared" (dict "path" (printf "%s[%d]" $path $place) "value" $value) -}}
{{- end -}}
{{- else if kindIs "string" .value -}}
{{- if and (regexMatch $secrets $path) (ne .value "none") -}}
{{- fail (printf "%s: a ConfigMap is no place for a secret. Use declarationSecret, and {file: ../declared/NAME}" $path) -}}
{{- end -}}
{{- else if not (kindIs "invalid" .value) -}}
{{- if ternary (regexMatch $texts $path) (not (regexMatch $numbers $path)) (kindIs "bool" .value) -}}
{{- fail (printf "%s: Helm may have changed this text. Put quotes around it" $path) -}}
{{- end -}}
{{- end -}}
{{- end }}
