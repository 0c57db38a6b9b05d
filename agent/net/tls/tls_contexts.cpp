#include "net/tls/tls_contexts.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <sys/stat.h>

#include "os/descriptors.hpp"

namespace druidwatch::net {
namespace {

// Returns a text that changes when one of the files changes. Leaves out a missing file: the attempt
// to read it gives the error.
std::string stamp_of(const TlsFiles& files) {
    std::string stamp;
    for (const auto& name : {files.ca_file, files.cert_file, files.key_file}) {
        struct stat file = {};
        if (name.empty() || ::stat(name.c_str(), &file) != 0) continue;
        stamp += fmt::format("{} {} {} {}.{} ", file.st_dev, file.st_ino, file.st_size,
                             file.st_mtim.tv_sec, file.st_mtim.tv_nsec);
    }
    return stamp;
}

}  // namespace

TlsContexts::Loaded TlsContexts::load(const TlsFiles& files, Loaded before) {
    auto stamp = stamp_of(files);
    if ((before.context && before.stamp == stamp) || !os::has_free_descriptor()) return before;
    auto made = make_tls_context(files);
    if (!made) return {.context = std::unexpected(Failure{Reason::tls, {}, {}, made.error()})};
    return {std::move(stamp), *std::move(made)};
}

Task<Result<TlsContext>> TlsContexts::of(TlsFiles files, Monotonic deadline) {
    auto kept = std::ranges::find(kept_, files, &Kept::files);
    if (kept == kept_.end()) kept = kept_.insert(kept, {files});
    const auto now = wheel_.now().mono;
    if (!kept->next.valid() && now >= kept->looked_at + fresh_for) {
        std::packaged_task<Loaded()> task(std::bind_front(load, files, kept->loaded));
        kept->next = task.get_future();
        kept->looked_at = now;
        background_.run(Background::Ending::must_finish, std::move(task));
    }
    deadline = now + (deadline - now) / 2;  // the server needs time, too
    if (kept->loaded.context) deadline = std::min(deadline, kept->looked_at + 100ms);
    const auto is_loading = [&] {
        return kept->next.valid() && kept->next.wait_for(0s) != std::future_status::ready;
    };
    while (is_loading() && wheel_.now().mono < deadline)
        co_await wheel_.sleep_until(wheel_.now().mono + 1ms);
    if (kept->next.valid() && !is_loading()) kept->loaded = kept->next.get();
    co_return kept->loaded.context;
}

}  // namespace druidwatch::net
