"""Tries each key for HTTP. Proxies, Alertmanager, Apache and the KDC are real. Druid, the token service and AWS are stand-ins."""
import base64
import hashlib
import hmac
import json
import os
import re
import subprocess
import unittest
from urllib.parse import parse_qsl, quote, unquote_plus, urlencode

from lab import ask
from lab.agent import default_binary, password_file
from lab.alertmanager import Alertmanager
from lab.gateways import Gateway, Kdc
from lab.place import in_parallel
from lab.standin_druid import StandInDruid
from lab.tls import Authority
from lab.webhook import Webhook
from stage import Agent, Lab, wait

SOON = 30  # seconds
SECRET = "very/secret+word"


def has_signature_of_aws(request):
    """Follows "Create a signed AWS API request" in the guide of IAM."""
    scope, names, signature = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=KEY/(\d{8}/eu-west-1/aps/aws4_request), "
                                           r"SignedHeaders=(\S+), Signature=(\w+)", request.headers["Authorization"]).groups()
    headers = {name.lower(): value for name, value in request.headers.items()}
    path, _, query = request.path.partition("?")
    query = urlencode(sorted(parse_qsl(query, keep_blank_values=True)), quote_via=quote)
    canonical = "\n".join([request.method, quote(path), query, *(f"{name}:{headers[name]}" for name in names.split(";")),
                           "", names, hashlib.sha256(request.body).hexdigest()])
    key = f"AWS4{SECRET}".encode()
    signed = ["AWS4-HMAC-SHA256", headers["x-amz-date"], scope, hashlib.sha256(canonical.encode()).hexdigest()]
    for part in [*scope.split("/"), "\n".join(signed)]:
        key = hmac.digest(key, part.encode(), "sha256")
    return key.hex() == signature and {"host", "x-amz-security-token"} <= set(names.split(";"))


def broker_of(agent, cluster="lab"):
    return next(tier["nodes"][0] for one in agent.clusters() if one["name"] == cluster for tier in one["tiers"] if tier["tier"] == "broker")


class HttpSettings(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())
        self.secret = str(password_file(self.lab.root, SECRET))

    def send(self, url, client, **variables):
        """What `test-alert` says about this Alertmanager."""
        text = json.dumps({"clusters": [{"name": "lab", "druid": {"brokers": ["http://127.0.0.1:1"]}}],
                           "alerting": {"alertmanagers": [url], "alertmanagers_client": client}})
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")} | variables
        done = subprocess.run([default_binary(), "test-alert", "--config.file=/dev/stdin"], input=text, capture_output=True, text=True,
                              env=environment)
        self.assertEqual(done.returncode, 0 if done.stdout.startswith("ok") else 1, done.stderr)
        self.assertNotIn(SECRET, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def assert_results(self, *cases):
        in_parallel([lambda case=case: self.assertRegex(self.send(*case[1:3], **dict(case[3:])), case[0], case) for case in cases])

    def watch(self, clusters, **options):
        described = [{"name": name, "druid": druid} for name, druid in clusters.items()]
        return Agent(self.lab, json.dumps({"clusters": described}), **options).start().await_ready(SOON)

    def test_proxies(self):
        authority = Authority(self.lab)
        target = Alertmanager(self.lab)
        plain = Gateway(self.lab, "tinyproxy", "tinyproxy -d -c {file}", "Listen 127.0.0.1\nPort {port}\nBasicAuth user word\n")
        socks = Gateway(self.lab, "socks", f"microsocks -i 127.0.0.1 -p {{port}} -u user -P {SECRET}")
        secure, secure_target = (Gateway(self.lab, f"tls-{one.name}", "/usr/sbin/haproxy -db -n 100 -f {file}", f"listen tls\n"
                                         f" bind 127.0.0.1:{{port}} ssl crt {authority.sign(one.name).both}\n"
                                         f" server one 127.0.0.1:{one.port}\n")
                                 for one in (plain, target))
        druid = StandInDruid(self.lab, brokers=1)
        in_parallel([lambda one=one: one.start().await_ready() for one in self.lab.servers])
        tls, closed = {"tls_config": {"ca_file": str(authority.pem)}}, f"http://127.0.0.1:{self.lab.port('closed')}"
        by_socks = {"proxy_url": f"socks5://user@{socks.address}", "proxy_password_file": self.secret}
        proxies = [{"proxy_url": f"http://user:word@localhost:{plain.port}"}, {"proxy_url": f"https://user:word@{secure.address}"},
                   by_socks]
        self.assert_results(*(("^ok", url, proxy | tls)
                              for url in (target.url, f"https://{secure_target.address}") for proxy in proxies),
                            ("the proxy answers 407", target.url, {"proxy_url": f"http://{plain.address}"}),
                            ("rejected by the SOCKS5", target.url, {"proxy_url": f"socks5://user:wrong@{socks.address}"}),
                            ("set ca_file", target.url, proxies[1]),
                            ("^ok", target.url, {"proxy_url": closed, "no_proxy": "127.0.0.0/8"}),
                            ("the proxy .* refused", "http://am.invalid:9093", {"proxy_from_environment": True}, ("HTTP_PROXY", closed)),
                            ("^ok", target.url, {"proxy_from_environment": True}, ("HTTP_PROXY", closed)),
                            ("^ok", target.url, {"proxy_url": closed, "no_proxy": ".example"}),
                            ("^ok", target.url, {}, ("http_proxy", closed)))
        agent = self.watch({"lab": {"brokers": druid.brokers, **by_socks}, "other": {"brokers": druid.brokers, **proxies[0]}})
        wait.let_pass(2)  # for further requests, which must pass the proxy, too
        self.assertEqual([path for path in druid.asked(druid.brokers[0]) if not path.startswith("/")], [])
        self.assertEqual([broker_of(agent, name)["state"] for name in ("lab", "other")], ["up", "up"], broker_of(agent, "other"))
        self.assertNotIn(":word", ask.get(agent.url + "/config").text)
        plain.kill()
        druid.kill()
        agent.await_alert("DruidHaNoneServing", SOON, druid_cluster="lab")
        self.assertEqual(agent.alerts(druid_cluster="other", severity="critical", state="firing"), [])

    def test_a_certificate_without_the_address_of_its_server(self):
        authority, other = Authority(self.lab), Authority(self.lab, "other")
        druid = StandInDruid(self.lab, brokers=1, tls=authority.sign("server"), host="127.0.0.2").start().await_ready()
        trusted = {"ca_file": str(authority.pem)}
        cases = {"name": trusted | {"server_name": "localhost"}, "dot": trusted | {"server_name": "localhost."},
                 "chain": trusted | {"verify_name": False}, "any": {"insecure_skip_verify": True},
                 "wrong-name": trusted, "wrong-ca": {"ca_file": str(other.pem), "verify_name": False}}
        clusters = {name + client: {"brokers": [f"https://127.0.0.2:{druid.tls_ports[druid.brokers[0]]}"], "tls_config": tls, **more}
                    for name, tls in cases.items()
                    for client, more in (("-lean", {}), ("-curl", {"http_headers": {"X": {"values": ["y"]}}}))}
        agent = self.watch(clusters)
        self.assertEqual({name for name in clusters if broker_of(agent, name)["state"] != "up"},
                         {name for name in clusters if "wrong" in name})

    def test_min_version_refuses_an_older_tls(self):
        authority = Authority(self.lab)
        old = Gateway(self.lab, "old", "/usr/sbin/haproxy -db -n 100 -f {file}",
                      f"listen tls\n mode http\n bind 127.0.0.1:{{port}} ssl ssl-max-ver TLSv1.2 crt {authority.sign('old').both}\n"
                      " http-request return status 200\n").start().await_ready()
        self.assert_results(*((result, f"https://{old.address}", {"tls_config": {"ca_file": str(authority.pem), "min_version": version}})
                              for result, version in (("^ok", "TLS12"), ("^FAILED.*version", "TLS13"))))

    def test_headers_redirects_and_signatures(self):
        elsewhere = self.enterContext(Webhook(self.lab, "elsewhere"))
        moved = self.enterContext(Webhook(self.lab, "moved", lambda _: (308, b"", {"Location": elsewhere.url})))
        aws = self.enterContext(Webhook(self.lab, "aws", lambda request: 200 if has_signature_of_aws(request) else 403))
        redirect_in_aws = self.enterContext(Webhook(self.lab, "query", lambda request: aws.status(request) if "team" in request.path
                                                    else (308, b"", {"Location": "/?team=a+b/c&env"})))
        client = {"authorization": {"credentials_file": self.secret},
                  "http_headers": {"X-Scope-OrgID": {"values": ["one"]}, "X-Key": {"files": [self.secret]}}}
        keys = {"region": "eu-west-1", "access_key": "KEY", "secret_key_file": self.secret, "session_token_file": self.secret}
        self.assert_results(("^ok", moved.url, client), ("HTTP 308", moved.url, client | {"follow_redirects": False}),
                            ("^ok", aws.url, {"sigv4": keys}), ("^ok", aws.url + "my%20alerts", {"http_config": {"sigv4": keys}}),
                            ("^ok", redirect_in_aws.url, {"sigv4": keys}),
                            ("HTTP 403", aws.url, {"sigv4": keys | {"secret_key_file": "env:KEY"}}, ("KEY", "wrong")))
        sent = {"Authorization": f"Bearer {SECRET}", "X-Scope-OrgID": "one", "X-Key": SECRET}
        self.assertLessEqual(sent.items(), moved.received[0].headers.items())
        self.assertEqual([request for request in elsewhere.received if sent.keys() & request.headers.keys()], [])
        self.assertEqual(len(elsewhere.alerts()), 2)

    def test_oauth2(self):
        def issue(request):  # RFC 6749, 2.3.1 and 4.4
            login = base64.b64decode(request.headers.get("Authorization", "").removeprefix("Basic ")).decode()
            if (list(map(unquote_plus, login.split(":"))), dict(parse_qsl(request.body.decode()))) != (
                    ["agent", SECRET], {"grant_type": "client_credentials", "scope": "a b", "audience": "druid"}):
                return 401
            issued[token := f"token-{len(issued)}"] = request.at
            return 200, json.dumps({"access_token": token, "token_type": "bearer", "expires_in": 4}).encode(), {}

        def serve(request):
            is_valid = request.at < issued.get(request.headers.get("Authorization", "").removeprefix("Bearer "), 0) + 4
            return (200, b'[{"EXPR$0":1}]', {}) if is_valid else 401

        issued = {}
        service, broker = (self.enterContext(Webhook(self.lab, one.__name__, one)) for one in (issue, serve))
        agent = self.watch({"lab": {"brokers": [broker.url], "oauth2": {
            "client_id": "agent", "client_secret_file": self.secret, "token_url": service.url, "scopes": ["a", "b"],
            "endpoint_params": {"audience": "druid"}}}})
        broker.await_request(lambda request: request.headers.get("Authorization") == "Bearer token-2", SOON)
        self.assertGreater(issued["token-2"] - issued["token-0"], 3)
        service.status = 503
        self.assert_unknown(agent, "no token from the token service: HTTP 503")

    def test_kerberos(self):
        druid, kdc = StandInDruid(self.lab, brokers=1).start().await_ready(), Kdc(self.lab).start().await_ready().freeze()
        apache = kdc.guard(druid.brokers[0]).start().await_ready()
        agent = self.watch({"lab": {"brokers": [f"http://localhost:{apache.port}"],
                                    "kerberos": {"principal": "agent", "keytab_file": str(kdc.keytab)}}}, variables=kdc.variables)
        self.assert_unknown(agent, "the KDC has not answered")
        apache.kill()
        agent.await_alert("DruidHaNoneServing", SOON)
        kdc.thaw()
        apache.start()
        wait.until(lambda: broker_of(agent)["state"] == "up", SOON, "the agent has a ticket")

    def assert_unknown(self, agent, cause):
        wait.until(lambda: cause in str(agent.alerts(alert="DruidHaTargetUnknown")), SOON, cause)
        self.assertEqual(agent.alerts(severity="critical"), [])


if __name__ == "__main__":
    unittest.main()
