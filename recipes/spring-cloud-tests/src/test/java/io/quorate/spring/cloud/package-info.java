/** Spring Cloud's starters for ZooKeeper with our servers, and with our load balancing. */
@NullMarked
package io.quorate.spring.cloud;

import org.jspecify.annotations.NullMarked;
