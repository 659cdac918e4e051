package io.quorate.recipes;

/**
 * A request in the queue of a lock. It leaves the queue when its client releases the lock, gives up
 * or dies.
 *
 * @param name the name of the request's znode
 * @param label the part of the name that says what the request asks for
 * @param number grows in the order in which the requests came, but continues at -2^31 after 2^31-1
 */
public record Contender(String name, String label, int number) {}
