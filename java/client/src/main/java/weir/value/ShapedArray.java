package weir.value;

import java.util.List;

/**
 * An array with several dimensions, or with a lower bound other than 1.
 *
 * @param elements all elements, in row-major order
 * @param lengths the length of each dimension
 * @param lowerBounds the first index of each dimension
 */
public record ShapedArray(List<?> elements, List<Integer> lengths, List<Integer> lowerBounds) {}
