"""Stand-ins for the incoming webhooks of chats. Each refuses what the chat's documentation says that it refuses."""
import json

from .place import Lab
from .webhook import Received, Webhook


class RefusedError(Exception):
    """Has the status and the body of the answer."""


def demand(condition: object, status: int, error: str) -> None:
    if not condition:
        raise RefusedError(status, error.encode())


def slack(request: Received) -> str:
    """By "Sending messages using incoming webhooks". Slack cuts a text at 40,000 characters."""
    demand(request.json.get("text"), 400, "no_text")
    return str(request.json["text"])[:40_000]


def mattermost(request: Received) -> str:
    """By "Incoming webhooks". Mattermost splits a long text itself."""
    demand(request.json.get("text"), 400, "No text specified.")
    return str(request.json["text"])


def discord(request: Received) -> str:
    """By "Execute Webhook" and "Execute Slack-Compatible Webhook"."""
    text = request.json.get("text" if request.path.endswith("/slack") else "content")
    demand(text, 400, "Cannot send an empty message")
    demand(len(text) <= 2000, 400, "Must be 2000 or fewer in length.")
    return str(text)


def google_chat(request: Received) -> str:
    """By "spaces.messages.create"."""
    demand(set(request.json) <= {"text", "thread", "cardsV2"}, 400, "Invalid JSON payload received. Unknown name")
    demand(request.json.get("text") and len(request.body) <= 32_000, 400, "INVALID_ARGUMENT")
    return str(request.json["text"])


def teams(request: Received) -> str:
    """By "Create Incoming Webhooks". A workflow answers 202 before it runs, also if it then posts nothing."""
    cards = [one["content"] for one in request.json.get("attachments", [])
             if one["contentType"] == "application/vnd.microsoft.card.adaptive"]
    demand(cards and request.json["type"] == "message" and len(request.body) <= 28_000, 202, "")
    return "\n".join("".join(run["text"] for run in block["inlines"]) for block in cards[0]["body"])


# The reader, the status of success, and the least time between two messages in seconds.
CHATS = {"slack": (slack, 200, 1), "mattermost": (mattermost, 200, 0.1), "discord": (discord, 200, 2),
         "google_chat": (google_chat, 200, 1), "teams": (teams, 202, 0.25)}


class StandInChat(Webhook):
    """`posted` has the texts that people would see."""

    def __init__(self, lab: Lab, name: str) -> None:
        super().__init__(lab, name, self._post)
        self.name, self._allowed_from = name, 0.0
        self.posted: list[str] = []

    def _post(self, request: Received) -> object:
        read, success, spacing = CHATS[self.name]
        if request.at < self._allowed_from:
            return 429, json.dumps({"error": "rate_limited"}).encode(), {"Retry-After": 2}
        try:
            self.posted.append(read(request))
        except RefusedError as refusal:
            return *refusal.args, {}
        self._allowed_from = request.at + spacing
        return success
