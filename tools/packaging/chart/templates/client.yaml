{{- $name := .Release.Name }}
{{- $site := dict "dfs.nameservices" $name "dfs.client.failover.sleep.base.millis" 10 "dfs.client.failover.max.attempts" 22 }}
{{- $_ := set $site (print "dfs.client.failover.proxy.provider." $name) "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider" }}
{{- $ids := list }}
{{- range $number, $host := include "nameraft.masters" . | splitList "," }}
  {{- $ids = append $ids (print "master" $number) }}
  {{- $_ = set $site (printf "dfs.namenode.rpc-address.%s.master%d" $name $number) (print $host ":8101") }}
{{- end }}
{{- $_ = set $site (print "dfs.ha.namenodes." $name) (join "," $ids) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-client
data:
  client.cfg: |
    name={{ $name }}
    masters={{ include "nameraft.masters" . }}
  {{- range $file, $keys := dict "core-site.xml" (dict "fs.defaultFS" (print "hdfs://" $name)) "hdfs-site.xml" $site }}
  {{ $file }}: |
    <configuration>
      {{- range $key, $value := $keys }}
      <property><name>{{ $key }}</name><value>{{ $value }}</value></property>
      {{- end }}
    </configuration>
  {{- end }}
