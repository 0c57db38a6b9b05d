#include <fmt/format.h>

#include "config/sections/sections.hpp"

namespace druidwatch::config {

Codec<Kubernetes> kubernetes_section() {
    return map_of(Section<Kubernetes>{
        "a map with namespace, kubeconfig_file and context",
        {key("namespace", &Kubernetes::pod_namespace, one_line(),
             "The namespace of the pods. Without this key, it is that of the agent's pod, or that "
             "of the context."),
         key("kubeconfig_file", &Kubernetes::kubeconfig_file, file_path(),
             "How to reach the API server. Without this key, the agent uses the service account of "
             "its pod. Outside of a pod it uses KUBECONFIG, or `~/.kube/config`."),
         key("context", &Kubernetes::context, one_line(),
             "The context in the kubeconfig. Without this key, it is the current one.")}});
}

void refuse_beside_pods(std::initializer_list<std::string_view> keys, const Value& map,
                        Problems& problems) {
    for (const auto key : keys) {
        if (const auto* value = map.find(key))
            problems.add(value->place,
                         fmt::format("`{}` can't be used with `discovery: kubernetes`", key),
                         "remove it: the agent finds the pods");
    }
}

}  // namespace druidwatch::config
