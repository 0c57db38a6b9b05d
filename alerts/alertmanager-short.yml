# A short configuration to begin with, for Alertmanager 0.25 and later. It sends critical alerts and warnings to Slack
# and by e-mail. Write your own addresses into it, and remove what you don't use.
# A message lists a cause together with its consequences. With alertmanager.yml, you get only the cause.

# Copy druidwatch.tmpl into the folder of this file.
templates: [druidwatch.tmpl]

route:
  receiver: team
  group_by: [druid_cluster]
  group_wait: 15s
  group_interval: 1m
  repeat_interval: 4h
  routes:
    # DruidHaWatchdog always fires. It has the severity "none".
    - matchers: ['severity =~ "info|none"']
      receiver: nobody

receivers:
  - name: nobody
  - name: team
    slack_configs:
      - api_url: https://hooks.slack.com/services/YOUR/WEBHOOK/URL
        send_resolved: true
        title: '{{ template "druidwatch.title" . }}'
        title_link: '{{ template "druidwatch.page" . }}'
        text: '{{ template "druidwatch.text" . }}'
    email_configs:
      - to: druid-team@example.org
        from: alertmanager@example.org
        smarthost: mail.example.org:587
        auth_username: alertmanager
        auth_password: YOUR_PASSWORD
        require_tls: true
        send_resolved: true
        headers: {Subject: '{{ template "druidwatch.title" . }}'}
        text: '{{ template "druidwatch.text" . }}'
        html: ''  # or mail programs show Alertmanager's own text
