/**
 * The connector for Apache Flink. {@link weir.flink.WeirSink} and {@link weir.flink.WeirSource} serve the DataStream
 * API, with the options that SQL has under {@code 'connector' = 'weir'}.
 */
package weir.flink;
