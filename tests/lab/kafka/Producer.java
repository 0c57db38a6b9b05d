import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes one row a second to each partition. Its arguments are Kafka's address, the number of partitions, and the topics. With -Dseconds,
 * it is idle after that time. With -Dtransactions=3, three writers have a transaction open at once, as in a job of Flink.
 * With -Dunparseable_percent, that share of the rows has no time. With -Dage_seconds, the times are so old.
 */
public final class Producer {
  public static void main(String[] arguments) throws InterruptedException {
    int transactions = Integer.getInteger("transactions", 0);
    List<KafkaProducer<String, String>> writers = new ArrayList<>();
    while (writers.size() < Math.max(1, transactions)) {
      // While Kafka is away, the rows wait in memory for up to an hour.
      Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", arguments[0], "delivery.timeout.ms", 3_600_000));
      if (transactions > 0) settings.put("transactional.id", arguments[2] + writers.size());
      writers.add(new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
    }
    if (transactions > 0) writers.forEach(KafkaProducer::initTransactions);

    for (long id = 0; id < Long.getLong("seconds", Long.MAX_VALUE); id++) {
      boolean isParseable = id * 37 % 100 >= Integer.getInteger("unparseable_percent", 0);  // 37 spreads the bad rows
      String time = isParseable ? Long.toString(System.currentTimeMillis() - 1000 * Long.getLong("age_seconds", 0)) : "soon";
      for (var writer : writers) {
        if (transactions > 0) writer.beginTransaction();
        for (int topic = 2; topic < arguments.length; topic++) {
          for (int partition = 0; partition < Integer.parseInt(arguments[1]); partition++) {
            writer.send(new ProducerRecord<>(arguments[topic], partition, null, time + "," + id));
          }
        }
        if (transactions > 0) writer.flush();
      }
      if (transactions > 0) writers.forEach(KafkaProducer::commitTransaction);
      Thread.sleep(1000);
    }
    Thread.sleep(Long.MAX_VALUE);
  }
}
