package io.quorate.recipes;

/**
 * A request in the queue of a lock. It leaves the queue when its client releases the lock, gives up
 * or dies.
 *
 * @param name the name of the request's znode
 * @param label what the request asks for, as its policy says
 * @param number grows in the order in which the requests came, but continues at -2^31 after 2^31-1
 */
public record Contender(String name, String label, int number) {}
