# The values from which manifests.py makes the plain manifests.
extraVolumes: [{name: secrets, secret: {secretName: druidwatch, optional: true, defaultMode: 0440}}]
extraVolumeMounts: [{name: secrets, mountPath: /etc/druidwatch-secrets, readOnly: true}]
ingress: {className: your-class, domain: druid.example.com, tlsSecretName: druidwatch-tls}
