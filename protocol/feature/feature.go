package feature

// Since is the first protocol version that has an addition. Zero means all versions.
type Since uint32
