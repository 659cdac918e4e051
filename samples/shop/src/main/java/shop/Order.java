package shop;

/** An order, with its price before any discount. */
public record Order(String id, String customer, int price) {}
