import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/** Deletes all rows of a topic's first partition, as Kafka does when they are too old. Its arguments are Kafka's address and the topic. */
public final class DeleteRows {
  public static void main(String[] arguments) throws Exception {
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]))) {
      admin.deleteRecords(Map.of(new TopicPartition(arguments[1], 0), RecordsToDelete.beforeOffset(-1))).all().get();
    }
  }
}
