# Alert rules for Prometheus; see ../operating/metrics.md.
groups:
  - name: mycelium
    rules:
      - alert: MyceliumNodeDown
        expr: >-
          up{job=~".*mycelium.*"} == 0
          or (up == 0 and on (job) last_over_time(mycelium_members[1d]))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes"
          description: "Run 'mycelium get nodes'. If the node is up, check the token and the certificate authority of the scrape."
      - alert: MyceliumProblem
        expr: max by (job, code) (mycelium_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} problems of the kind {{ $labels.code }}"
          description: "'mycelium get problems' lists them with their remedies."
      - alert: MyceliumMembersUnreachable
        expr: mycelium_unreachable_members > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't reach some members"
          description: "Check the network between the nodes, and run 'mycelium doctor'."
      - alert: MyceliumAuditAlarm
        expr: mycelium_audit_alarm > 0
        labels: {severity: critical}
        annotations:
          summary: "The event log no longer extends what {{ $labels.instance }} has signed"
          description: "Run 'mycelium audit verify'."
      - alert: MyceliumJournalDown
        expr: mycelium_journal_available == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} can't reach the journal"
          description: "Check the warden or the database, and run 'mycelium doctor'."
      - alert: MyceliumJournalWritesFail
        expr: increase(mycelium_journal_write_duration_seconds_count{outcome="failed"}[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "Journal writes of {{ $labels.instance }} fail"
          description: "Check the space on the journal's disk, and run 'mycelium doctor'."
      - alert: MyceliumJournalSlow
        expr: >-
          histogram_quantile(0.99, sum by (le, job, instance) (rate(mycelium_journal_write_duration_seconds_bucket{outcome="succeeded"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Journal writes of {{ $labels.instance }} take over a second"
          description: "Check the load on the journal's disk."
      - alert: MyceliumTasksWaiting
        expr: sum by (job) (mycelium_tasks{state="submitted"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Tasks of {{ $labels.job }} have been waiting for a node"
          description: "Run 'mycelium get tasks --state submitted'; 'mycelium describe task ID' says why no node takes one."
      - alert: MyceliumTasksFailing
        expr: >-
          sum by (job) (increase(mycelium_tasks_finished_total{state="failed"}[15m]))
          / sum by (job) (increase(mycelium_tasks_finished_total[15m])) > 0.2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "More than a fifth of the tasks of {{ $labels.job }} fail"
          description: "Run 'mycelium get tasks --state failed'."
      - alert: MyceliumDownloadsFail
        expr: increase(mycelium_download_duration_seconds_count{outcome="failed"}[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "Downloads fail on {{ $labels.instance }}"
          description: "Run 'mycelium get instances', and check the trusted sources."
      - alert: MyceliumLoadsFail
        expr: increase(mycelium_load_duration_seconds_count{outcome="failed"}[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "Components fail to start on {{ $labels.instance }}"
          description: "Run 'mycelium get instances', and describe the failed one."
      - alert: MyceliumLoadsRefused
        expr: increase(mycelium_loads_refused_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no memory for more components"
          description: "Run 'mycelium memory list'; raise the limit or add nodes."
      - alert: MyceliumClassLoaderLeaked
        expr: mycelium_leaked_loaders > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A component on {{ $labels.instance }} can't be unloaded"
          description: "'mycelium describe instance' shows what holds it. A restart of the node frees the memory."
      - alert: MyceliumHeapNearlyFull
        expr: min_over_time(mycelium_heap_used_bytes[10m]) / mycelium_heap_max_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays over 90 % full"
          description: "Run 'mycelium memory list'."
      - alert: MyceliumPeerQuarantined
        expr: mycelium_peers_quarantined > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has received corrupt chunks from a peer"
          description: "Describe the nodes to find the quarantined source, and check its disk and memory."
      - alert: MyceliumCacheCorrupt
        expr: increase(mycelium_cache_rotten_chunks_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found corrupt chunks on its disk"
          description: "They are downloaded again; check the disk."
      - alert: MyceliumReleasesAwaitWitnesses
        expr: mycelium_release_log_verified_index > mycelium_release_log_index
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't use new releases"
          description: "GET /v1/witnesses says which witnesses have not signed."
