package io.quorate.spring;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Tells a load balancer at {@code /actuator/leader} whether this process leads: 200 if it does, and
 * otherwise 503. Do not use it as a readiness probe, because a rolling update would then wait for
 * ever. It asks no server.
 */
@WebEndpoint(id = "leader")
public final class LeaderEndpoint {
  private final ListableBeanFactory beans;

  LeaderEndpoint(ListableBeanFactory beans) {
    this.beans = beans;
  }

  /** {@return the answer for the only or the primary election; 404 if there is none} */
  @ReadOperation
  public WebEndpointResponse<Map<String, Boolean>> leads() {
    return answer(beans.getBeanProvider(Leadership.class).getIfUnique());
  }

  /**
   * {@return the answer for one of several elections}
   *
   * @param name the name of its {@link Leadership} bean
   */
  @ReadOperation
  public WebEndpointResponse<Map<String, Boolean>> leadsElection(@Selector String name) {
    return answer(beans.getBeansOfType(Leadership.class).get(name));
  }

  private static WebEndpointResponse<Map<String, Boolean>> answer(@Nullable Leadership election) {
    if (election == null) {
      return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
    }
    boolean leads = election.term().isPresent();
    return new WebEndpointResponse<>(
        Map.of("leader", leads),
        leads ? WebEndpointResponse.STATUS_OK : WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
  }
}
