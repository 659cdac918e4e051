spring:
  application.name: caller
  cloud.gateway.server.webflux.routes:
    - id: pay
      uri: lb://pay
      predicates: [Path=/gateway]
      filters: [SetPath=/balance]
  grpc.client.channel.pay.service-config.method:
    - name: [{service: Pay, method: Balance}]
      retry:
        max-attempts: 3
        initial-backoff: 50ms
        max-backoff: 1s
        backoff-multiplier: 2
        retryable-status-codes: [UNAVAILABLE, UNKNOWN]
---
spring:
  config.activate.on-profile: quorate
  grpc.client.channel.pay:
    target: quorate:///pay
    default.load-balancing-policy: quorate
