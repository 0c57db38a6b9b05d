import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes one row a second to each partition. Its arguments are Kafka's address, the number of partitions, and the topics. */
public final class Producer {
  public static void main(String[] arguments) throws InterruptedException {
    // While Kafka is away, the rows wait in memory for up to an hour.
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "delivery.timeout.ms", 3_600_000);
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    for (long id = 0; ; id++) {
      for (int topic = 2; topic < arguments.length; topic++) {
        for (int partition = 0; partition < Integer.parseInt(arguments[1]); partition++) {
          producer.send(new ProducerRecord<>(arguments[topic], partition, null, System.currentTimeMillis() + "," + id));
        }
      }
      Thread.sleep(1000);
    }
  }
}
