package org.apache.druid.sql.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import javax.servlet.http.HttpServletRequest;
import org.apache.druid.query.QueryContext;

/** A stand-in for a class of druid-sql. It has only what a Router calls to pass a query on. */
public final class SqlQuery {
  @JsonProperty private String query;
  @JsonProperty private Map<String, Object> context = Map.of();

  public static SqlQuery from(HttpServletRequest request, ObjectMapper json) throws IOException {
    return json.readValue(request.getInputStream(), SqlQuery.class);
  }

  public String getQuery() {
    return query;
  }

  public Map<String, Object> getContext() {
    return context;
  }

  public QueryContext queryContext() {
    return QueryContext.of(context);
  }

  public SqlQuery withOverridenContext(Map<String, Object> other) {
    final SqlQuery copy = new SqlQuery();
    copy.query = query;
    copy.context = other;
    return copy;
  }
}
