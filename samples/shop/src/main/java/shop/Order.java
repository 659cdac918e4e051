package shop;

/** An order that has not been charged yet. */
public record Order(String id, String customer, int price) {}
