#include "exporters/prometheus/scrape.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {

Subject process_metrics() {
    const auto reported = [](std::optional<double> ProcessUsage::* figure) {
        return [figure](const Scrape& scrape, Samples& samples) {
            samples.add({}, scrape.usage.*figure);
        };
    };
    constexpr std::string_view unsaid = "if the kernel does not report it";
    return {
        .title = "The process",
        .about = About::process,
        .families =
            {
                {.name = "process_cpu_seconds_total",
                 .kind = Kind::counter,
                 .unit = "seconds",
                 .help = "User and system CPU time spent.",
                 .absent = unsaid,
                 .sample = reported(&ProcessUsage::cpu_seconds)},
                {.name = "process_resident_memory_bytes",
                 .unit = "bytes",
                 .help = "Resident memory.",
                 .absent = unsaid,
                 .sample = reported(&ProcessUsage::resident_bytes)},
                {.name = "process_virtual_memory_bytes",
                 .unit = "bytes",
                 .help = "Virtual memory.",
                 .absent = unsaid,
                 .sample = reported(&ProcessUsage::virtual_bytes)},
                {.name = "process_open_fds",
                 .unit = "descriptors",
                 .help = "Open file descriptors.",
                 .absent = unsaid,
                 .sample = reported(&ProcessUsage::open_descriptors)},
                {.name = "process_max_fds",
                 .unit = "descriptors",
                 .help = "How many file descriptors may be open.",
                 .absent = unsaid,
                 .sample = reported(&ProcessUsage::max_descriptors)},
                {.name = "process_start_time_seconds",
                 .unit = "seconds",
                 .help = "When the process started, since the epoch.",
                 .absent = unsaid,
                 .sample = reported(&ProcessUsage::started)},
            },
        .introduction = "The same metrics as in every Prometheus client library.",
    };
}

}  // namespace druidwatch::exporters
