/**
 * Sizes up to which the product is supported, as listed in `docs/configuration.md`. Larger configurations are rejected
 * without being read.
 */
export const limits = {
  /** The most objects of each kind. The youngest objects above the limit are rejected. */
  objectsMax: 10_000,
  /** The most entries in `spec.addresses` of one IPAddressPool. */
  rangesMax: 10_000,
  /** The most DHCP leases of one pool. They are stored in an annotation, and an object's annotations may have 256 KiB together. */
  leasesMax: 400,
  /** The highest value of `metallb.io/addresses`. */
  addressesPerFamilyMax: 16,
} as const;
