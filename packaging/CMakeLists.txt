# What `cmake --install` puts where, and the Debian package of it: scripts/package.
include(GNUInstallDirs)
set(DRUIDWATCH_MAINTAINER "druidwatch maintainers <maintainers@druidwatch.invalid>" CACHE STRING
    "Who answers for the Debian package")
set(doc ${CMAKE_INSTALL_DATAROOTDIR}/doc/druidwatch)

# These two are found where systemd and Debian look for them, whatever the prefix is.
install(FILES druidwatch.yml DESTINATION /etc/druidwatch)
install(FILES default DESTINATION /etc/default RENAME druidwatch)

install(FILES druidwatch.service DESTINATION lib/systemd/system)
install(FILES sysusers.conf DESTINATION lib/sysusers.d RENAME druidwatch.conf)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/alerts/ DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/druidwatch/alerts
        FILES_MATCHING PATTERN "*.yml" PATTERN "*.tmpl" PATTERN "*.md" PATTERN tests EXCLUDE)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/dashboards/json/
        DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/druidwatch/dashboards FILES_MATCHING PATTERN "*.json")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/dashboards/provisioning/
        DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/druidwatch/provisioning FILES_MATCHING PATTERN "*.yml")
install(DIRECTORY kubernetes DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/druidwatch)
install(DIRECTORY roll DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/druidwatch
        FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
# The documents lie to each other as they do here, so that their links lead on.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${doc} FILES_MATCHING PATTERN "*.md" PATTERN "*.svg")
install(FILES ${PROJECT_SOURCE_DIR}/README.md ${PROJECT_SOURCE_DIR}/ARCHITECTURE.md ${PROJECT_SOURCE_DIR}/CHANGELOG.md
              ${PROJECT_SOURCE_DIR}/CONTRIBUTING.md ${PROJECT_SOURCE_DIR}/SECURITY.md deb/copyright DESTINATION ${doc})
install(FILES ${PROJECT_SOURCE_DIR}/exporters/prometheus/METRICS.md DESTINATION ${doc}/exporters/prometheus)
file(CREATE_LINK ../../druidwatch/alerts ${CMAKE_CURRENT_BINARY_DIR}/alerts SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/alerts DESTINATION ${doc})
file(CREATE_LINK ../../../druidwatch/roll ${CMAKE_CURRENT_BINARY_DIR}/roll SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/roll DESTINATION ${doc}/packaging)

add_executable(launcher EXCLUDE_FROM_ALL tarball/launcher.cpp)
target_include_directories(launcher PRIVATE ${PROJECT_SOURCE_DIR}/agent)
target_link_options(launcher PRIVATE -static-pie -s -Wl,--gc-sections)

# What scripts/package builds.
add_custom_target(packaged DEPENDS druidwatch launcher)

# Prometheus's rules as Prometheus Operator takes them. Without --config.file, a configuration in /etc would change them.
add_custom_command(OUTPUT prometheus-rule.yaml
                   COMMAND druidwatch rules --rules.format=kubernetes --config.file=${CMAKE_CURRENT_SOURCE_DIR}/druidwatch.yml
                           > prometheus-rule.yaml
                   DEPENDS druidwatch druidwatch.yml VERBATIM)
add_custom_target(prometheus_rule ALL DEPENDS prometheus-rule.yaml)
add_dependencies(packaged prometheus_rule)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/prometheus-rule.yaml DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/druidwatch/kubernetes)

# Debian wants these compressed, and the same from the same sources: without name and time.
find_program(GZIP gzip REQUIRED)
function(druidwatch_install_compressed file folder name)
  add_custom_command(OUTPUT ${name}.gz COMMAND ${GZIP} -9nc ${file} > ${name}.gz DEPENDS ${file} VERBATIM)
  add_custom_target(compressed_${name} ALL DEPENDS ${name}.gz)
  add_dependencies(packaged compressed_${name})
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}.gz DESTINATION ${folder})
endfunction()

execute_process(COMMAND git -c safe.directory=* log -1 --format=%aD -- CHANGELOG.md
                WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE DRUIDWATCH_CHANGED
                OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT DRUIDWATCH_CHANGED)
  string(TIMESTAMP DRUIDWATCH_CHANGED "%a, %d %b %Y %H:%M:%S +0000" UTC)
endif()
configure_file(deb/changelog.in changelog @ONLY)
druidwatch_install_compressed(${CMAKE_CURRENT_BINARY_DIR}/changelog ${doc} changelog)
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/druidwatch.1)
  druidwatch_install_compressed(${CMAKE_CURRENT_SOURCE_DIR}/druidwatch.1 ${CMAKE_INSTALL_MANDIR}/man1 druidwatch.1)
endif()
install(FILES completion/druidwatch.bash DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/bash-completion/completions
        RENAME druidwatch OPTIONAL)
install(FILES completion/_druidwatch DESTINATION ${CMAKE_INSTALL_DATAROOTDIR}/zsh/vendor-completions OPTIONAL)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME druidwatch)
set(CPACK_PACKAGE_CONTACT "${DRUIDWATCH_MAINTAINER}")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE
    WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "systemd | systemd-standalone-sysusers | systemd-sysusers")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "ca-certificates")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "prometheus, prometheus-alertmanager")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "${PROJECT_DESCRIPTION}")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
    "It asks every ZooKeeper member, database node, master, Broker, Router and
load balancer itself and compares the answers. When high availability is
proved to be broken for long enough, it sends an alert to Alertmanager. It
exports metrics to Prometheus, and has a page.")
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/conffiles "/etc/default/druidwatch\n/etc/druidwatch/druidwatch.yml\n")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
    ${CMAKE_CURRENT_BINARY_DIR}/conffiles ${CMAKE_CURRENT_SOURCE_DIR}/deb/postinst
    ${CMAKE_CURRENT_SOURCE_DIR}/deb/prerm ${CMAKE_CURRENT_SOURCE_DIR}/deb/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION TRUE)
include(CPack)
