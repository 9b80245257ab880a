import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** Makes the calls in a task of Spark. */
public class InSpark {
    public static void main(String[] args) {
        SparkConf settings = new SparkConf().set("spark.ui.enabled", "false").set("spark.driver.host", "127.0.0.1");
        try (var spark = new JavaSparkContext("local[1]", "outside", settings)) {
            System.out.println(spark.parallelize(List.of(1)).map(one -> Calls.run(args)).first());
        }
    }
}
