package io.quorate.spring.discovery;

import java.net.URI;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationEventPublisher;

/** This instance as Spring Cloud's {@code Registration}, with the events that belong to it. */
final class CloudRegistration
    implements Registration, AutoServiceRegistration, SelfRegistration.Hooks {
  private final SelfRegistration self;
  private final ApplicationEventPublisher events;
  private final ObjectProvider<RegistrationLifecycle<Registration>> callbacks;

  CloudRegistration(
      SelfRegistration self,
      ApplicationEventPublisher events,
      ObjectProvider<RegistrationLifecycle<Registration>> callbacks) {
    this.self = self;
    this.events = events;
    this.callbacks = callbacks;
  }

  @Override
  public void register(Runnable step) {
    events.publishEvent(new InstancePreRegisteredEvent(this, this));
    callbacks.orderedStream().forEach(each -> each.postProcessBeforeStartRegister(this));
    step.run();
    callbacks.orderedStream().forEach(each -> each.postProcessAfterStartRegister(this));
    events.publishEvent(new InstanceRegisteredEvent<>(this, this));
  }

  @Override
  public void deregister(Runnable step) {
    callbacks.orderedStream().forEach(each -> each.postProcessBeforeStopRegister(this));
    step.run();
    callbacks.orderedStream().forEach(each -> each.postProcessAfterStopRegister(this));
  }

  @Override
  public String getServiceId() {
    return self.service();
  }

  @Override
  public String getInstanceId() {
    return self.instance().id();
  }

  @Override
  public String getHost() {
    return self.instance().host();
  }

  @Override
  public int getPort() {
    return self.instance().port();
  }

  @Override
  public boolean isSecure() {
    return self.instance().scheme().equals("https");
  }

  @Override
  public URI getUri() {
    return self.instance().uri();
  }

  @Override
  public Map<String, String> getMetadata() {
    return self.attributes();
  }
}
