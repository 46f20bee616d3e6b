# A group of three on one machine, to develop against, with the settings of the production
# checklist; the image is that of the Containerfile. Its command lines are tested as plain
# processes. No container engine has run it. In this folder:
#
#   podman compose run --rm certs
#   for m in a b c; do podman compose run --rm $m bootstrap; done
#   podman compose up --detach
#   podman compose exec a aionctl status
#
# This machine reaches the members at localhost:7401 to 7403, with --relay, and their HTTP interface
# at 7481 to 7483. `podman compose exec -T a cat /certificates/ca.pem >ca.pem` fetches the CA. Fetch
# client-admin.pem and, after `umask 077`, client-admin.key in the same way.
# Running "certs" again renews the certificates that end within 30 days; the members follow.
#
# To replace the member c, after its volume was lost:
#
#   podman compose run --rm c join
#   podman compose up --detach
#
# Disaster recovery, from the newest of the data of a and the backups. Go on with
# step 4 in Docs/Operating/Backup.md.
#
#   podman compose stop
#   podman compose run --rm a restore --set-aside
#   podman compose up --detach a
#   for m in b c; do podman compose run --rm $m join --set-aside; done
#   podman compose up --detach
x-member: &member
  image: aiond:0.10.0
  restart: on-failure
  working_dir: /var/lib/aiond
  healthcheck:
    test: [CMD, aionctl, status]

x-settings: &settings
  AIOND_DATA: /var/lib/aiond/data
  AIOND_MUST_EXIST: "true"
  AIOND_LISTEN: 0.0.0.0:7400
  AIOND_API: 0.0.0.0:7481
  AIOND_INITIAL_CLUSTER: a=a:7400,b=b:7400,c=c:7400
  AIOND_BACKUP_FOLDER: /var/backups/aiond
  AIOND_LOG_HISTORY: 1GiB
  AIOND_TLS_AUTHORITY: /certificates/ca.pem
  AIOND_TLS_REVOKED: /certificates/revoked.txt
  AIONDB_SHARDING_ENABLED: "true"
  AIONDB_SHARDING_LEADERSHIP_PACED: "true"
  AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES: zone
  AIONCTL_SERVERS: localhost:7400
  AIONCTL_AUTHORITY: /certificates/ca.pem
  AIONCTL_CERTIFICATE: /certificates/client-admin.pem
  AIONCTL_KEY: /certificates/client-admin.key

services:
  a:
    <<: *member
    environment:
      <<: *settings
      AIOND_NAME: a
      AIOND_ADVERTISE: a:7400
      AIOND_TLS_CERTIFICATE: /certificates/replica-a.pem
      AIOND_TLS_KEY: /certificates/replica-a.key
    ports: ["127.0.0.1:7401:7400", "127.0.0.1:7481:7481"]
    volumes: [data-a:/var/lib/aiond, backups:/var/backups/aiond, "certificates:/certificates:ro"]
  b:
    <<: *member
    environment:
      <<: *settings
      AIOND_NAME: b
      AIOND_ADVERTISE: b:7400
      AIOND_TLS_CERTIFICATE: /certificates/replica-b.pem
      AIOND_TLS_KEY: /certificates/replica-b.key
    ports: ["127.0.0.1:7402:7400", "127.0.0.1:7482:7481"]
    volumes: [data-b:/var/lib/aiond, backups:/var/backups/aiond, "certificates:/certificates:ro"]
  c:
    <<: *member
    environment:
      <<: *settings
      AIOND_NAME: c
      AIOND_ADVERTISE: c:7400
      AIOND_TLS_CERTIFICATE: /certificates/replica-c.pem
      AIOND_TLS_KEY: /certificates/replica-c.key
    ports: ["127.0.0.1:7403:7400", "127.0.0.1:7483:7481"]
    volumes: [data-c:/var/lib/aiond, backups:/var/backups/aiond, "certificates:/certificates:ro"]
  # Only this service has the key of the CA.
  certs:
    image: aiond:0.10.0
    profiles: [tools]
    working_dir: /var/lib/aiond
    volumes: [authority:/var/lib/aiond, certificates:/certificates]
    entrypoint: [sh, -ec]
    command:
      - |
        if [ ! -e certs ]; then
          aionctl certs ca
          for m in a b c; do aionctl certs replica $$m --host $$m --host localhost; done
          aionctl certs client admin --role admin
        fi
        aionctl certs renew --expires-within 30
        cp certs/ca.pem certs/revoked.txt certs/replica-* certs/client-* /certificates

volumes: { data-a: {}, data-b: {}, data-c: {}, backups: {}, certificates: {}, authority: {} }
