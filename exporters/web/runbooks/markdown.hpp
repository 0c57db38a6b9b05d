#pragma once

#include <string>
#include <string_view>

namespace druidwatch::exporters {

/// Turns a runbook into HTML. Runbooks are Markdown with tables, as on GitHub.
///
/// Raw HTML and links that would run a script are left out. A link to `X.md` leads to `X`, where
/// the same page is served as HTML. Of images, and of links that lead out of the runbooks, only the
/// text remains, so the page loads nothing else. Headings have ids made from their words:
/// "the-alerts". Links to other runbooks get `query`.
std::string html_of_markdown(std::string_view text, std::string_view query = {});

}  // namespace druidwatch::exporters
