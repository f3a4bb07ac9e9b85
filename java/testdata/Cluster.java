import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import weir.testing.TestNetwork;

/** A Flink session cluster of a job manager and two task managers, each in a process with this class path. */
final class Cluster implements AutoCloseable {
  final Path dir;
  private final Map<String, String> options;
  private final List<Process> processes = new ArrayList<>();

  Cluster(Path dir) throws IOException {
    this.dir = dir;
    options = Map.ofEntries(
        Map.entry("jobmanager.rpc.address", "127.0.0.1"), Map.entry("jobmanager.bind-host", "127.0.0.1"),
        Map.entry("jobmanager.rpc.port", "" + TestNetwork.freePort()), Map.entry("rest.address", "127.0.0.1"),
        Map.entry("rest.bind-address", "127.0.0.1"), Map.entry("rest.port", "" + TestNetwork.freePort()),
        Map.entry("taskmanager.host", "127.0.0.1"), Map.entry("taskmanager.bind-host", "127.0.0.1"),
        Map.entry("taskmanager.numberOfTaskSlots", "4"), Map.entry("taskmanager.cpu.cores", "1"),
        Map.entry("taskmanager.load-balance.mode", "SLOTS"), Map.entry("taskmanager.memory.task.heap.size", "512m"),
        Map.entry("taskmanager.memory.managed.size", "1g"), Map.entry("taskmanager.memory.network.min", "256m"),
        Map.entry("taskmanager.memory.network.max", "256m"), Map.entry("taskmanager.memory.task.off-heap.size", "0"),
        Map.entry("taskmanager.memory.framework.heap.size", "128m"),
        Map.entry("taskmanager.memory.framework.off-heap.size", "128m"),
        Map.entry("taskmanager.memory.jvm-metaspace.size", "256m"),
        Map.entry("taskmanager.memory.jvm-overhead.min", "192m"),
            Map.entry("taskmanager.memory.jvm-overhead.max", "192m"),
        Map.entry("pekko.ask.timeout", "1min"), Map.entry("rest.retry.max-attempts", "100"),
        Map.entry("heartbeat.interval", "1s"), Map.entry("io.tmp.dirs", dir.toString()),
        Map.entry("execution.checkpointing.dir", dir.resolve("checkpoints").toUri().toString()));
    Files.write(dir.resolve("config.yaml"),
        options.entrySet().stream().map(option -> option.getKey() + ": " + option.getValue()).toList());
    start("entrypoint.StandaloneSessionClusterEntrypoint");
    start("taskexecutor.TaskManagerRunner");
    start("taskexecutor.TaskManagerRunner");
  }

  private void start(String program) throws IOException {
    processes.add(new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC", "-Xmx1g", "-Dlog4j2.level=INFO", "-Dpekko.remote.classic.startup-timeout=300s",
        "--add-opens=java.base/java.util=ALL-UNNAMED", "-cp",
        System.getProperty("java.class.path"), "org.apache.flink.runtime." + program, "--configDir", dir.toString())
        .redirectErrorStream(true).redirectOutput(dir.resolve(processes.size() + ".log").toFile()).start());
  }

  /** Kills a task manager, and starts another. */
  void killTaskManager() throws IOException {
    processes.get(1).destroyForcibly();
    start("taskexecutor.TaskManagerRunner");
  }

  /** Returns the configuration of a job on this cluster, with further names and values. */
  Configuration job(String... settings) {
    Configuration configuration = Configuration.fromMap(options);
    configuration.setString("execution.target", "remote");
    configuration.setString("restart-strategy.type", "none");
    for (int i = 0; i < settings.length; i += 2) {
      configuration.setString(settings[i], settings[i + 1]);
    }
    return configuration;
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
  }
}
