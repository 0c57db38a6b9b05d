#pragma once

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/webhooks/notification.hpp"

namespace druidwatch::alerting {

/// One line of a message, without markup. Each part may be empty.
struct ChatLine {
    std::string bold{};
    std::string plain{};
    std::string quoted{};  ///< may come from a server
    struct {
        std::string title;
        std::string url;
    } link{};
};

/// What a message says, in any chat.
std::vector<ChatLine> chat_lines(const Notification& message, const AgentLinks& links);

}  // namespace druidwatch::alerting
