# A group of three on one machine, to develop against; the image is that of the Containerfile.
#
#   podman compose --file Docs/Examples/compose.yaml up --detach
#   podman compose --file Docs/Examples/compose.yaml exec a aionctl status
#
# It has no certificates: whoever reaches the network of these containers may do everything.
x-member: &member
  image: aiond:0.6.0
  restart: on-failure
  environment:
    AIOND_LISTEN: 0.0.0.0:7400
    AIOND_INITIAL_CLUSTER: a=a:7400,b=b:7400,c=c:7400
    AIOND_INSECURE_BEYOND_LOOPBACK: "true"
    AIONDB_SHARDING_ENABLED: "true"
    AIONDB_SHARDING_LEADERSHIP_PACED: "true"
    AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES: zone
  healthcheck:
    test: [CMD, aionctl, status]

services:
  a: { <<: *member, command: [--name=a, --advertise=a:7400], volumes: [data-a:/var/lib/aiond] }
  b: { <<: *member, command: [--name=b, --advertise=b:7400], volumes: [data-b:/var/lib/aiond] }
  c: { <<: *member, command: [--name=c, --advertise=c:7400], volumes: [data-c:/var/lib/aiond] }

volumes: { data-a: {}, data-b: {}, data-c: {} }
