"""The questions that druidwatch asks Druid's processes, for programs that measure what the answers cost."""
import http.client
import json

LEADS = [("GET", f"/druid/{role}/v1/isLeader", None) for role in ("coordinator", "indexer")]
READS_DATABASE = [("GET", f"/druid/{path}/history?interval=1970-01-01/PT1S", None)
                  for path in ("coordinator/v1/config", "indexer/v1/worker")]
QUESTIONS = {
    "coordinator": [*LEADS, *READS_DATABASE, *(("GET", "/druid/" + path, None) for path in (
        "coordinator/v1/leader", "indexer/v1/leader", "coordinator/v1/loadqueue?simple", "indexer/v1/workers", "coordinator/v1/duties", "coordinator/v1/config",
        "coordinator/v1/servers?simple"))],
    "broker": [("GET", "/druid/broker/v1/readiness", None), *(("POST", "/druid/v2/sql", json.dumps({"query": query})) for query in (
        "SELECT 1", "SELECT server, server_type, curr_size FROM sys.servers WHERE server_type IN ('historical', 'broker')"))],
    "router": [("GET", "/status/health", None), *LEADS],
}
TABLES = [("GET", "/druid/v2/datasources", None), ("POST", "/druid/v2/sql", json.dumps(
    {"query": "SELECT TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = 'druid'"}))]  # of a Broker that has segments
PROPERTIES = ("GET", "/status/properties", None)  # asked of every process, every five minutes
COMPILERS = ("C1 Compiler", "C2 Compiler")  # threads of the JVM that compile; they are not part of an answer's cost
OF_ITSELF = (*COMPILERS, "DruidSchema")  # a Broker's thread for its schema: its CPU time varies by more than our questions cost


def connect(druid):
    if druid.context:
        return http.client.HTTPSConnection("127.0.0.1", druid.port, timeout=30, context=druid.context)
    return http.client.HTTPConnection("127.0.0.1", druid.port, timeout=30)


def ask(druid, question, times, anew=False):
    """Asks the question `times` times, on one connection; with `anew`, on a new connection each time."""
    method, path, body = question
    connection = connect(druid)
    for _ in range(times):
        connection.request(method, path, body, {"Content-Type": "application/json"} if body else {})
        connection.getresponse().read()
        if anew:
            connection.close()  # the next request opens it again
    connection.close()
