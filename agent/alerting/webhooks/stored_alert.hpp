#pragma once

#include "alerting/webhooks/webhook_outbox.hpp"
#include "config/own_labels.hpp"

namespace druidwatch::alerting {

/// What the history keeps about an alert that may be open at a webhook.
struct StoredAlert {
    std::string url_file;
    WebhookOutbox::OpenAlert open;
};

std::string to_document(const StoredAlert& stored);

/// Returns nothing for another kind of document. Release 0.2.0 stored no labels, so its alerts get
/// the `current` ones.
std::optional<StoredAlert> parse_stored_alert(std::string_view document,
                                              const config::OwnLabels& current);

}  // namespace druidwatch::alerting
